// The browser's localStorage, for the theme and the editors. If it is full or blocked, what is saved lasts as long as
// the page. README.md lists the keys.
const stored = (() => {
  /** @typedef {Record<string, string | null>} Items null removes a key */
  const CODE = /^course-(answer|version)\//;
  const RENAMED = { 'course-editor-language': 'course-language', 'lab-way': 'course-way', 'lab-route': 'course-route' };
  /** @type {Map<string, string | null>} */
  const unsaved = new Map();

  /** @param {string} key */
  function load(key) {
    try {
      return unsaved.has(key) ? (unsaved.get(key) ?? null) : localStorage.getItem(key);
    } catch {
      return null;
    }
  }

  function keys() {
    const all = new Set(unsaved.keys());
    try {
      for (const key of Object.keys(localStorage)) all.add(key);
    } catch {
      // Storage is blocked.
    }
    return [...all].filter((key) => unsaved.get(key) !== null);
  }

  /** @type {(key: string, value: string | null) => void} */
  const put = (key, value) => (value === null ? localStorage.removeItem(key) : localStorage.setItem(key, value));

  /**
   * Stores all of the items, or throws the browser's error and changes nothing.
   * @param {Items} items
   */
  function write(items) {
    /** @type {[string, string | null][]} */
    const undo = [];
    const removalsFirst = Object.entries(items).sort(([, a], [, b]) => Number(b === null) - Number(a === null));
    try {
      for (const [key, value] of removalsFirst) {
        const old = localStorage.getItem(key);
        put(key, value);
        undo.unshift([key, old]);
      }
    } catch (error) {
      for (const [key, old] of undo) put(key, old);
      throw error;
    }
    for (const key of Object.keys(items)) unsaved.delete(key);
  }

  /**
   * Stores all of the items, or keeps all of them in memory. It also tries again to store earlier ones.
   * @param {Items} items
   */
  function save(items) {
    for (const [key, value] of Object.entries(items)) unsaved.set(key, value);
    try {
      write(items);
      write(Object.fromEntries(unsaved));
    } catch {
      // They stay in `unsaved`.
    }
  }

  /** Whether all of the reader's code would outlast the page. */
  const isSaved = () => ![...unsaved].some(([key, value]) => CODE.test(key) && value !== null);

  /** Tells this page's scripts to read again. The browser does that only for the changes of other open pages. */
  const announce = () => dispatchEvent(new StorageEvent('storage'));

  for (const [old, key] of Object.entries(RENAMED)) {
    const value = load(old);
    if (value !== null) save({ [old]: null, [key]: value === 'c++' ? 'cpp' : value });
  }
  addEventListener('beforeunload', (event) => isSaved() || event.preventDefault());
  addEventListener('pageshow', ({ persisted }) => persisted && announce()); // Back has resumed a frozen page
  return { load, keys, write, save, isSaved, announce };
})();
Object.assign(globalThis, { stored }); // for web/editor/storage.ts
