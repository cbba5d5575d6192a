// Exports everything that the course keeps in this browser as one file, and imports such a file. An import merges
// progress, keeps a version of any code that it replaces, and changes either everything or nothing.
/// <reference path="routes.js" />
(() => {
  const { make } = course;
  const FORMAT = 'distributed-systems-course/1';
  const MAX_MB = 10;
  const MAX_ITEMS = 5000;
  const KEY = /^course-[\w-]+(\/.{1,300})?$/;
  const LISTS = [progress.KEYS.done, progress.KEYS.solved];
  const ANSWER = /^course-answer\/([^/]+)\/([^/]+\.(\w+))$/;
  const THEME = 'course-theme'; // its name in a file, where every key begins with course-
  const TITLES_TIMEOUT_MS = 10_000;
  /** @type {Record<string, string>} */
  const LANGUAGES = { cpp: 'C++', py: 'Python', ts: 'TypeScript' };
  const NOT_AN_EXPORT = 'This is not a file that "Export my work" wrote, or it is damaged.';
  /** @type {Record<string, string>} */
  const STORAGE_ERRORS = {
    SecurityError: 'This browser blocks storage for this site.',
    QuotaExceededError: 'This browser has no room for the work in this file.',
  };
  /** @typedef {(Node | string)[]} Message */
  /** @typedef {{writes: Record<string, string | null>, news: string[]}} Plan what to store, and what to say */
  const status = make('p', { role: 'status' });

  function exportWork() {
    const keys = stored.keys().filter((key) => KEY.test(key));
    const items = Object.fromEntries(keys.map((key) => [key, stored.load(key)]));
    // Another address may have another default, whose editors would not show the reader's code.
    items[course.SETTINGS.language.key] = document.documentElement.dataset.language ?? '';
    items[THEME] = stored.load(course.THEME_KEY) ?? '';
    for (const key of LISTS) items[key] = JSON.stringify([...progress.listed(key)]);
    const href = URL.createObjectURL(new Blob([JSON.stringify({ format: FORMAT, items }, null, 1)]));
    const download = `course-work-${new Date().toISOString().slice(0, 10)}.json`;
    make('a', { href, download }).click();
    return [`Your work is in ${download}, among your downloads.`];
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

  /** @type {(file: File) => Promise<Record<string, string>>} */
  async function itemsOf(file) {
    if (file.size > MAX_MB * 1e6) throw new Error(`This file is larger than ${MAX_MB} MB, which no export is.`);
    const text = await file.arrayBuffer().then(decode);
    try {
      const { format, items } = JSON.parse(text);
      const entries = Object.entries(items);
      if (format === FORMAT && entries.length <= MAX_ITEMS && entries.every(isValid)) return items;
    } catch {
      // Whatever is wrong with it, the advice is the same.
    }
    throw new Error(NOT_AN_EXPORT);
  }

  /**
   * The files of each answer, by EXERCISE/LANGUAGE as in web/editor/storage.ts.
   * @type {(keys: string[], load: (key: string) => string | null) => Map<string, Record<string, string | null>>}
   */
  function answersIn(keys, load) {
    const answers = new Map();
    for (const [key, exercise, file, extension] of keys.map((key) => key.match(ANSWER)).filter((match) => !!match)) {
      const id = `${exercise}/${extension.replace('hpp', 'cpp')}`;
      answers.set(id, { ...answers.get(id), [file]: load(key) });
    }
    return answers;
  }

  /**
   * An answer in the file replaces the whole answer here, which becomes a version. Returns the replaced ones.
   * @type {(items: Record<string, string>, plan: Plan) => string[]}
   */
  function mergeAnswers(items, { writes, news }) {
    const keys = [...stored.keys(), ...Object.keys(items)];
    const times = keys.map((key) => Number(key.match(/^course-version\/.*\/(\d{1,15})$/)?.[1] ?? 0) + 1);
    const own = answersIn(stored.keys(), stored.load);
    const imported = answersIn(Object.keys(items), (key) => items[key]);
    const replaced = [];
    for (const [id, theirs] of imported) {
      const [files, [exercise], startKey] = [own.get(id), id.split('/'), `course-start/${id}`];
      writes[startKey] = items[startKey] ?? null;
      if (!files || Object.keys({ ...files, ...theirs }).every((name) => files[name] === theirs[name])) continue;
      for (const name of Object.keys(files)) writes[`course-answer/${exercise}/${name}`] = theirs[name] ?? null;
      const version = { files, start: Number(stored.load(startKey)), reason: 'before an import' };
      writes[`course-version/${id}/${Math.max(Date.now(), ...times)}`] = JSON.stringify(version);
      replaced.push(id);
    }
    news.push(`Imported your progress and ${imported.size} ${imported.size === 1 ? 'answer' : 'answers'}.`);
    return replaced;
  }

  /**
   * Links to the editors of these answers. A book without editors has only the exercises' short names.
   * @type {(ids: string[]) => Promise<Message>}
   */
  async function aboutReplaced(ids) {
    if (ids.length === 0) return [];
    /** @type {Record<string, {title: string, href: string}>} */
    const editors = await fetch(`${course.root}web/editors.json`, { signal: AbortSignal.timeout(TITLES_TIMEOUT_MS) })
      .then((response) => response.json())
      .catch(() => ({}));
    const links = ids.flatMap((id, index) => {
      const [name, extension] = id.split('/');
      const { title, href } = editors[name] ?? {};
      const link = href ? make('a', { href: course.root + href }, title) : name;
      return [index === 0 ? '' : '; ', link, ` in ${LANGUAGES[extension] ?? extension}`];
    });
    return [' This replaced your code for ', ...links, '. That code is now under "Versions" in its editor.'];
  }

  /**
   * A choice that the reader has made in this browser stays.
   * @type {(items: Record<string, string>, plan: Plan) => void}
   */
  function mergeChoices(items, { writes, news }) {
    /** @type {(key: string, label: string, nameOf: (value: string | null) => unknown, initial?: string) => void} */
    function merge(key, label, nameOf, initial = '') {
      const [own, theirs] = [nameOf(stored.load(key)), nameOf(items[key] ?? null)];
      if (own || !theirs) delete writes[key];
      if (!theirs || theirs === (own ?? nameOf(initial))) return;
      news.push(own ? `${label} is still "${own}"; the file has "${theirs}".` : `${label} is now "${theirs}".`);
    }
    for (const { key, label, options, initial } of Object.values(course.SETTINGS)) {
      merge(key, `"${label}"`, (value) => Object.entries(options).find(([one]) => one === value)?.[1], initial);
    }
    merge(routes.KEY, 'Your route', (value) => (value === '' ? 'none' : routes.parse(value)?.title));
    const themes = [...document.querySelectorAll('.theme')];
    merge(course.THEME_KEY, 'The theme', (name) => themes.find(({ id }) => id === `mdbook-theme-${name}`)?.textContent);
    const route = routes.parse(writes[routes.KEY] ?? null) ?? routes.followed();
    writes[place.TIME_KEY] ??= null; // this browser's time does not belong to the file's place
    if (!place.isNewer(items, route?.pages)) for (const key of [place.KEY, place.TIME_KEY]) delete writes[key];
  }

  /** @param {File} file */
  async function importWork(file) {
    const { [THEME]: theme = '', ...items } = await itemsOf(file);
    items[course.THEME_KEY] = theme;
    /** @type {Plan} */
    const plan = { writes: { ...items }, news: [] };
    for (const key of LISTS) {
      plan.writes[key] = JSON.stringify([...new Set([...progress.listed(key), ...JSON.parse(items[key] ?? '[]')])]);
    }
    const replaced = mergeAnswers(items, plan);
    mergeChoices(items, plan);
    const continuation = () => place.next(routes.followed()?.pages);
    const before = continuation();
    stored.write(plan.writes);
    stored.announce();
    const after = continuation();
    if (after && after.href !== before?.href) plan.news.push(`"Continue" now leads to "${after.title}".`);
    else if (after && items[place.KEY] && items[place.KEY] !== stored.load(place.KEY)) {
      plan.news.push(`"Continue" still leads to your place in "${after.title}", not to the place in the file.`);
    }
    return [plan.news.join(' '), ...(await aboutReplaced(replaced))];
  }

  /** @type {(action: () => Message | Promise<Message>, output?: Element) => Promise<void>} */
  async function report(action, output = status) {
    try {
      output.replaceChildren(...(await action()));
    } catch (error) {
      const { name, message } = /** @type {Error} */ (error);
      const cause = STORAGE_ERRORS[name] ?? message;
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
