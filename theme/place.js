// Where the reader last worked, and where "Continue" therefore leads. Using an editor, a playground, a question or a
// checkbox moves the place at once, but watching somebody else's run does not. Reading moves it after a while, but
// never in a search result or a shared run, so that looking something up does not.
/// <reference path="progress.js" />
// biome-ignore lint/correctness/noUnusedVariables: the other scripts use it
const place = (() => {
  const KEY = 'course-last-page';
  const TIME_KEY = 'course-last-page-time';
  const READING_ON_MS = 1000;
  const READING_ELSEWHERE_MS = 60_000;
  const WORK = 'lab-exercise, lab-playground, .choice, .mark, #next ~ p a';
  /** @typedef {{name: string, title: string}} Page */

  const pages = [...document.querySelectorAll('a')]
    .filter((link) => link.matches('.chapter-item > * > a'))
    .map((link) => ({ name: progress.nameOf(link.href), title: link.textContent.trim(), link }));
  /** @param {{link: HTMLAnchorElement}} page */
  const isOnMap = ({ link }) =>
    !link.closest('.section') && /^(Session|Your own|Final project)/.test(progress.partOf(link.href));
  const headings = () =>
    [...document.querySelectorAll('main :is(h1, h2, h3)[id]')].filter((one) => one.checkVisibility());
  // A diagram that is drawn late can push a link's target down the window.
  const headingInView = () =>
    headings().findLast((one) => one.getBoundingClientRect().top < innerHeight * (one.matches(':target') ? 1 : 0.5));
  const isSaved = () => Boolean(stored.load(KEY));
  const forget = () => stored.save({ [KEY]: '', [TIME_KEY]: null });
  /** @type {(list: Page[], value?: string | null) => number} -1 if the place is on none of these pages */
  const indexIn = (list, value = stored.load(KEY)) => list.findIndex(({ name }) => name === value?.split('#')[0]);
  /** @type {(section: string, exercise: string) => boolean} */
  const isUnsolved = (section, exercise) =>
    !progress.listed(progress.KEYS.done).has(progress.nameOf(section)) &&
    !progress.listed(progress.KEYS.solved).has(exercise);

  /**
   * The saved place or, if its page is finished, the next unfinished page of the route or the course. An exercise that
   * the reader has edited holds the place on a finished page too, until it is solved.
   * @param {Page[]} [route]
   * @returns {Page & {href: string} | undefined}
   */
  function next(route = []) {
    const done = progress.listed(progress.KEYS.done);
    const [saved, heading, edited] = (stored.load(KEY) ?? '').split('#');
    /** @type {<T extends Page>(list: T[]) => T[]} */
    const unfinished = (list) => {
      const index = list.findIndex(({ name }) => name === saved);
      return [...list.slice(Math.max(index, 0)), ...list].filter(({ name }) => !done.has(name));
    };
    const isHeld = edited && isUnsolved(`${saved}#${heading}`, edited);
    const first = isHeld ? pages.find(({ name }) => name === saved) : unfinished(pages)[0];
    if (heading && first?.name === saved) return { ...first, href: `${course.root}${saved}#${heading}` };
    const page = unfinished(route)[0] ?? unfinished(pages).find(isOnMap);
    return page && { ...page, href: course.root + page.name };
  }

  /** @type {(load: (key: string) => string | null | undefined) => number} NaN if the place has no time */
  function timeOf(load) {
    // Stored data may have a place after the time, which then counts only for that place.
    const [, time, value = load(KEY)] = load(TIME_KEY)?.match(/^(\d+)(?: (.*))?$/) ?? [];
    return value === load(KEY) ? Number(time) : NaN;
  }

  /**
   * Whether an export's place is newer than the saved one. If either has no time, that means on a later page: of the
   * route if both are on it, or else of the book.
   * @type {(items: Record<string, string>, route?: Page[]) => boolean}
   */
  function isNewer(items, route = []) {
    const value = items[KEY] ?? '';
    const lead = timeOf((key) => items[key]) - timeOf(stored.load);
    if (!Number.isNaN(lead)) return lead > 0 && indexIn(pages, value) >= 0;
    const list = indexIn(route) >= 0 && indexIn(route, value) >= 0 ? route : pages;
    return indexIn(list, value) > indexIn(list);
  }

  /** @param {string} value */
  const moveTo = (value) => stored.save({ [KEY]: value, [TIME_KEY]: String(Date.now()) });

  /** @type {(heading: Element | undefined, edited?: string) => void} */
  function save(heading, edited) {
    if (!heading) return;
    const here = `${progress.page}#${heading.id}`;
    if (!progress.listed(progress.KEYS.done).has(progress.page)) moveTo(here);
    else if (edited && isUnsolved(here, edited)) moveTo(`${here}#${edited}`);
  }

  /** @param {Page[]} [route] */
  function track(route) {
    let delay = next(route)?.name === progress.page ? READING_ON_MS : READING_ELSEWHERE_MS;
    let isLookingUp = new URLSearchParams(location.search).has('highlight') || location.hash.startsWith('#play=');
    let timer = 0;
    let section = headingInView();
    addEventListener('hashchange', () => {
      isLookingUp ||= location.hash.startsWith('#play=');
    });
    addEventListener('scroll', () => {
      if (isLookingUp || section === headingInView()) return;
      section = headingInView();
      clearTimeout(timer);
      // The search jumps to the top of the page.
      if (!section?.matches('h1')) timer = window.setTimeout(() => document.hidden || save(section), delay);
    });
    /** @param {Event} event */
    function onWork(event) {
      const widget = event.target instanceof Element && event.target.closest(WORK);
      const isPassing = event instanceof KeyboardEvent && ['Tab', 'Shift'].includes(event.key);
      if (!widget || isPassing || widget.querySelector(':scope > .pg-not-own')) return;
      clearTimeout(timer);
      delay = READING_ELSEWHERE_MS;
      isLookingUp = false;
      const above = headings().filter((one) => one.compareDocumentPosition(widget) & Node.DOCUMENT_POSITION_FOLLOWING);
      save(above.at(-1), event instanceof CustomEvent ? progress.idOf(widget, event.detail.step) : undefined);
    }
    for (const type of ['click', 'keydown', 'input', 'lab-edit']) addEventListener(type, onWork, true);
  }

  return { KEY, TIME_KEY, next, track, isSaved, forget, indexIn, isNewer, headingInView };
})();
