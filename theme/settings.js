// The reader's two choices, which the menu bar offers and the browser remembers: a programming language, and whether
// steps are taken in the page or with real processes. They are data-language and data-way on <html>, and a change
// fires "lab-settings" on the document. The theme's other scripts share the helpers in `course`.
/// <reference path="storage.js" />
// biome-ignore lint/correctness/noUnusedVariables: the theme's other scripts use it
const course = (() => {
  const isServed = document.querySelector('meta[name="lab-served"]') !== null;
  const hasBuilder = document.querySelector('meta[name="lab-builds"]') !== null;
  const root = new URL('..', /** @type {HTMLScriptElement} */ (document.currentScript).src).href;
  /** @type {Record<string, {key: string, label: string, options: Record<string, string>, initial: string}>} */
  const SETTINGS = {
    language: {
      key: 'course-language',
      label: 'Language of the course',
      options: { cpp: 'C++', python: 'Python', typescript: 'TypeScript' },
      initial: isServed ? 'cpp' : 'typescript', // in a page, TypeScript needs no large download
    },
    way: {
      key: 'course-way',
      label: 'Where you work',
      options: { browser: 'In the browser', machine: 'On your machine' },
      initial: isServed ? 'machine' : 'browser',
    },
  };
  const THEME_KEY = 'mdbook-theme';
  const chosen = document.documentElement.dataset;

  /**
   * Strings among the children stay text.
   * @template {keyof HTMLElementTagNameMap} Tag
   * @param {Tag} tag
   * @param {Partial<HTMLElementTagNameMap[Tag]>} properties
   * @param {(Node | string)[]} children
   */
  function make(tag, properties, ...children) {
    const made = document.createElement(tag);
    Object.assign(made, properties);
    made.append(...children);
    return made;
  }

  /**
   * Opens every fold around an element.
   * @param {Element} element
   */
  function unfold(element) {
    for (const fold of document.querySelectorAll('details')) fold.open ||= fold.contains(element);
  }

  function apply() {
    const before = JSON.stringify({ ...chosen });
    for (const [name, { key, options, initial }] of Object.entries(SETTINGS)) {
      chosen[name] = Object.keys(options).find((value) => value === stored.load(key)) ?? initial;
    }
    if (JSON.stringify({ ...chosen }) !== before) document.dispatchEvent(new Event('lab-settings'));
  }

  /**
   * Text further up changes its height, so this scrolls to keep `anchor` where it was.
   * @type {(name: string, value: string, anchor?: Element) => void}
   */
  function choose(name, value, anchor) {
    const top = anchor?.getBoundingClientRect().top ?? 0;
    stored.save({ [SETTINGS[name].key]: value });
    apply();
    if (!anchor) return;
    scrollBy(0, anchor.getBoundingClientRect().top - top);
    if (anchor.getBoundingClientRect().bottom < 0) anchor.scrollIntoView({ block: 'center' }); // a fold has closed
  }

  /** What the reader is looking at: a heading, or else a block that no setting folds or moves. */
  function passageInView() {
    const blocks = [...document.querySelectorAll('main > :not(.bench), .bench > *')].filter((block) => {
      const { top, bottom } = block.getBoundingClientRect();
      return bottom > 0 && top < innerHeight;
    });
    /** @param {string} selector */
    const first = (selector) => blocks.find((block) => block.matches(selector));
    return first('h1, h2, h3') ?? first(':not(.way, lab-exercise)') ?? blocks[0];
  }

  /**
   * Calls `show` now and after every change.
   * @param {(chosen: {language: string, way: string}) => void} show
   */
  function follow(show) {
    const update = () => show({ language: chosen.language ?? '', way: chosen.way ?? '' });
    document.addEventListener('lab-settings', update);
    update();
  }

  /** @param {'language' | 'way'} name */
  function selectFor(name) {
    const { label, options } = SETTINGS[name];
    const entries = Object.entries(options).map(([value, text]) => new Option(text, value));
    // With autocomplete, Back would restore the value that the menu had when the reader left the page.
    const select = make('select', { ariaLabel: label, title: label, autocomplete: 'off' }, ...entries);
    select.onchange = () => choose(name, select.value, passageInView());
    select.onkeydown = (event) => event.stopPropagation(); // mdBook would turn the page
    follow((now) => {
      select.value = now[name];
    });
    return select;
  }

  /** Playgrounds and editors cannot start from a file, and a book from mdBook alone does not have them. */
  async function detectTextOnly() {
    const probe = () => fetch(`${root}web/playground.js`, { method: 'HEAD' }).catch(() => undefined);
    if (hasBuilder || (location.protocol !== 'file:' && (await probe())?.status !== 404)) return false;
    SETTINGS.way.initial = 'machine';
    apply();
    return true;
  }

  /** mdBook reads its saved theme only when a page loads, and changes the theme only through its menu. */
  function applyTheme() {
    const item = document.getElementById(`mdbook-theme-${stored.load(THEME_KEY) ?? 'default_theme'}`);
    if (item?.matches('.theme:not(.theme-selected)')) item.click();
  }

  apply();
  const isTextOnly = detectTextOnly();
  // Chosen in another window, by an import, or before Back resumed this page.
  for (const listener of [apply, applyTheme]) addEventListener('storage', listener);
  document.addEventListener('lab-language', (event) => {
    choose('language', /** @type {CustomEvent<string>} */ (event).detail, /** @type {Element} */ (event.target));
  });
  const selects = make('div', { className: 'settings' }, selectFor('language'), selectFor('way'));
  document.querySelector('.right-buttons')?.before(selects);

  return { SETTINGS, THEME_KEY, isServed, hasBuilder, isTextOnly, root, make, unfold, choose, follow };
})();
