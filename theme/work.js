// Exports everything that the course keeps in this browser as one file, and imports such a file. An import merges
// progress, keeps a backup of any code that it replaces, and changes either everything or nothing.
/// <reference path="progress.js" />
(() => {
  const { make } = course;
  const FORMAT = 'distributed-systems-course/1';
  const MAX_MB = 10;
  const MAX_ITEMS = 5000;
  const KEY = /^course-[\w-]+(\/.{1,300})?$/;
  const LISTS = [progress.KEYS.done, progress.KEYS.solved];
  const NOT_AN_EXPORT = 'This is not a file that "Export my work" wrote, or it is damaged.';
  const status = make('p', { role: 'status' });

  function exportWork() {
    const items = Object.fromEntries(Object.entries(localStorage).filter(([key]) => KEY.test(key)));
    for (const key of LISTS) items[key] = JSON.stringify([...progress.listed(key)]);
    const href = URL.createObjectURL(new Blob([JSON.stringify({ format: FORMAT, items }, null, 1)]));
    const download = `course-work-${new Date().toISOString().slice(0, 10)}.json`;
    make('a', { href, download }).click();
    return `Your work is in ${download}, among your downloads.`;
  }

  /** @type {(entry: [string, unknown]) => boolean} */
  function isValid([key, value]) {
    if (!KEY.test(key) || typeof value !== 'string') return false;
    return !LISTS.includes(key) || JSON.parse(value).every((/** @type {unknown} */ name) => typeof name === 'string');
  }

  /** @param {ArrayBuffer} bytes */
  function decode(bytes) {
    try {
      return new TextDecoder('utf-8', { fatal: true }).decode(bytes);
    } catch {
      throw new Error('This file is not in UTF-8, as an export is.');
    }
  }

  /** @type {(file: File) => Promise<[string, string][]>} */
  async function itemsOf(file) {
    if (file.size > MAX_MB * 1e6) throw new Error(`This file is larger than ${MAX_MB} MB, which no export is.`);
    const text = await file.arrayBuffer().then(decode);
    try {
      const { format, items } = JSON.parse(text);
      const entries = Object.entries(items);
      if (format === FORMAT && entries.length <= MAX_ITEMS && entries.every(isValid)) return entries;
    } catch {
      // Whatever is wrong with it, the advice is the same.
    }
    throw new Error(NOT_AN_EXPORT);
  }

  /** @type {(entry: [string, string]) => [string, string][]} */
  function writesFor([key, value]) {
    const old = localStorage.getItem(key);
    if (LISTS.includes(key)) {
      return [[key, JSON.stringify([...new Set([...progress.listed(key), ...JSON.parse(value)])])]];
    }
    if (old === null || old === value || !key.includes('/') || key.startsWith('course-backup/')) return [[key, value]];
    return [
      [`course-backup/${Date.now()}/${key}`, old], // where web/editor/storage.ts looks for earlier versions
      [key, value],
    ];
  }

  /** @param {[string, string][]} writes */
  function writeAll(writes) {
    /** @type {[string, string | null][]} */
    const undo = [];
    try {
      for (const [key, value] of writes) {
        const old = localStorage.getItem(key);
        localStorage.setItem(key, value);
        undo.unshift([key, old]);
      }
    } catch {
      for (const [key, old] of undo) {
        if (old === null) localStorage.removeItem(key);
        else localStorage.setItem(key, old);
      }
      throw new Error('This browser has no room for the work in this file.');
    }
  }

  /** @param {File} file */
  async function importWork(file) {
    const items = await itemsOf(file);
    const writes = items.flatMap(writesFor);
    writeAll(writes);
    dispatchEvent(new StorageEvent('storage')); // this page hears only of other pages' changes
    const files = items.filter(([key]) => key.startsWith('course-answer/')).length;
    const replaced = writes.length > items.length ? ' Code that was replaced is under "Versions" in its editor.' : '';
    return `Imported your progress and ${files} ${files === 1 ? 'file' : 'files'} of code.${replaced}`;
  }

  /** @type {(action: () => string | Promise<string>, output?: Element) => Promise<void>} */
  async function report(action, output = status) {
    try {
      output.textContent = await action();
    } catch (error) {
      const { name, message } = /** @type {Error} */ (error);
      const cause = name === 'SecurityError' ? 'This browser blocks storage for this site.' : message;
      output.textContent = `${cause} Nothing was changed.`;
    }
  }

  // An editor fires this event at the element that is to show the result.
  addEventListener('lab-export', ({ target }) => report(exportWork, /** @type {Element} */ (target)));

  const picker = make('input', { type: 'file', accept: '.json', hidden: true });
  picker.onchange = async () => {
    const [file] = picker.files ?? [];
    if (file) await report(() => importWork(file));
    picker.value = '';
  };
  document
    .querySelector('.work')
    ?.append(
      make('button', { type: 'button', onclick: () => report(exportWork) }, 'Export my work'),
      make('button', { type: 'button', onclick: () => picker.click() }, 'Import a file'),
      picker,
      status,
    );
})();
