// The reader's work, in localStorage. Editors of the same file follow each other, across tabs too.

const BACKUP = /^course-backup\/(\d+)\/(.*)/; // theme/work.js writes these too
const MAX_BACKUPS = 8; // of each file
/** Safari, whose engine the other browsers on iOS use too, deletes the storage of a site that is not visited. */
export const MAY_EXPIRE = /AppleWebKit/.test(navigator.userAgent) && !/Chrome\//.test(navigator.userAgent);
const changes = new EventTarget();
const unsaved = new Map<string, string>();

addEventListener("storage", ({ key }) => key && changes.dispatchEvent(new Event(key)));
addEventListener("beforeunload", (event) => unsaved.size > 0 && event.preventDefault());
// Safari may refuse, so the editor warns in any case. Firefox would interrupt the reader to ask for permission.
if (MAY_EXPIRE) navigator.storage?.persist?.().catch(() => false);

export function load(key: string): string | null {
  try {
    return unsaved.get(key) ?? localStorage.getItem(key);
  } catch {
    return null;
  }
}

/**
 * Returns false if storage is full or disabled. The text then lasts as long as the page, which asks before it closes.
 */
export function save(key: string, text: string): boolean {
  try {
    localStorage.setItem(key, text);
    unsaved.delete(key);
  } catch {
    unsaved.set(key, text);
  }
  changes.dispatchEvent(new Event(key));
  return !unsaved.has(key);
}

/** Tries again to store what `save` could not. Returns whether all work is now stored. */
export function saveAll(): boolean {
  return [...unsaved].map(([key, text]) => save(key, text)).every(Boolean);
}

export function watch(key: string, onChange: () => void): void {
  changes.addEventListener(key, onChange);
}

function storedKeys(): string[] {
  try {
    return Object.keys(localStorage);
  } catch {
    return [];
  }
}

/** The earlier versions of what is saved under `key`, newest first. */
export function backupsOf(key: string): { key: string; at: number; text: string }[] {
  const keys = [...storedKeys(), ...unsaved.keys()].filter((one) => one.match(BACKUP)?.[2] === key);
  const backups = keys.map((one) => ({ key: one, at: Number(one.match(BACKUP)?.[1]), text: load(one) ?? "" }));
  return backups.sort((a, b) => b.at - a.at);
}

export function backUp(key: string, text: string): void {
  const earlier = backupsOf(key);
  if (text.trim() === "" || earlier[0]?.text === text) return;
  if (!save(`course-backup/${Math.max(Date.now(), (earlier[0]?.at ?? 0) + 1)}/${key}`, text)) return;
  const others = earlier.filter((one) => one.text !== text).slice(0, MAX_BACKUPS - 1);
  for (const one of earlier) if (!others.includes(one)) localStorage.removeItem(one.key);
}
