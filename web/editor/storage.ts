// The reader's work, in localStorage. Editors of the same file follow each other, across tabs too.

const changes = new EventTarget();
const unsaved = new Map<string, string>();

addEventListener("storage", ({ key }) => key && changes.dispatchEvent(new Event(key)));

export function load(key: string): string | null {
  try {
    return unsaved.get(key) ?? localStorage.getItem(key);
  } catch {
    return null;
  }
}

/** Returns false if storage is full or disabled. The text then lasts as long as the page. */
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

export function watch(key: string, onChange: () => void): void {
  changes.addEventListener(key, onChange);
}
