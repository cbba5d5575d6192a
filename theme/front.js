// The front page: turns its table of sessions into a map with the reader's progress, points the start button at the
// page to continue with, and offers the languages.
/// <reference path="routes.js" />
(() => {
  const { make } = course;
  const start = /** @type {HTMLAnchorElement | null} */ (document.querySelector('.hero .start a'));
  const table = document.querySelector('.sessions table');
  if (!start || !table) return;

  /**
   * The print page has every chapter, in the order of the sidebar, and its links lead to their headings.
   * @param {HTMLAnchorElement} link
   */
  function pageOf({ href, hash, pathname }) {
    if (pathname !== location.pathname) return href;
    const index = [...document.querySelectorAll('main h1')].findIndex(({ id }) => `#${id}` === hash);
    const chapters = [...document.querySelectorAll('a')].filter((one) => one.matches('.chapter-item > * > a'));
    return chapters[index]?.href ?? href;
  }

  const sessions = Array.from(/** @type {HTMLTableElement} */ (table).tBodies[0].rows, ({ cells }) => {
    const links = [...cells[1].querySelectorAll('a')];
    const title = progress.partOf(pageOf(links[0])).replace(/^Session \d+: /, '');
    const status = make('p', { className: 'map-status' });
    const item = make(
      'li',
      {},
      make('span', { className: 'map-number' }, /^\d+$/.test(cells[0].textContent) ? cells[0].textContent : '+'),
      make('div', {}, make('strong', {}, title), make('p', {}, ...cells[2].childNodes), status),
      make('ul', {}, ...links.map((link) => make('li', {}, link))),
    );
    return { item, status, pages: links.map((link) => progress.nameOf(link.href)) };
  });
  const total = make('p', { className: 'map-total' });
  table.parentElement?.replaceWith(total, make('ol', { className: 'map' }, ...sessions.map(({ item }) => item)));

  /** @type {(count: number, noun: string) => string} */
  const counted = (count, noun) => `${count} ${noun}${count === 1 ? '' : 's'}`;

  /** @type {(page: string) => string} */
  const partOf = (page) => progress.partOf(course.root + page);

  /** @param {HTMLAnchorElement} button */
  function showProgress(button) {
    const done = progress.listed(progress.KEYS.done);
    const solved = [...progress.listed(progress.KEYS.solved)];
    const pages = sessions.flatMap((session) => session.pages);
    const next = place.next(routes.followed()?.pages);
    const finished = pages.filter((page) => done.has(page)).length;
    for (const { item, status, pages: own } of sessions) {
      const read = own.filter((page) => done.has(page)).length;
      const exercises = [...done].filter((name) => own.some((page) => name.startsWith(`${page}#`))).length;
      item.style.setProperty('--finished', `${(100 * read) / own.length}%`);
      item.ariaCurrent = next && partOf(next.name) === partOf(own[0]) ? 'step' : null;
      const words = `${counted(exercises, 'exercise')} done, ${read} of ${counted(own.length, 'page')} finished`;
      status.textContent = read + exercises > 0 ? words : '';
    }
    /** @type {(kind: string) => number} */
    const count = (kind) => solved.filter((id) => id.startsWith(`${kind}/`)).length;
    total.textContent =
      `${finished} of ${pages.length} pages finished, ${counted(count('exercise'), 'check')} passed, ` +
      `${counted(count('playground'), 'playground')} completed`;
    total.hidden = done.size + solved.length === 0;
    if (!next || !(place.isSaved() || routes.followed() || finished > 0)) return;
    button.href = next.href;
    button.textContent = `Continue: ${next.title}`;
  }

  /** A book from mdBook alone runs nothing in the page. */
  async function adaptToTextOnly() {
    if (!(await course.isTextOnly)) return;
    for (const offer of document.querySelectorAll('.hero .start p + p, .languages small')) offer.remove();
  }

  for (const radio of document.querySelector('.languages')?.querySelectorAll('input') ?? []) {
    radio.autocomplete = 'off'; // as for the menus in settings.js
    radio.onchange = () => course.choose('language', radio.value);
    radio.onkeydown = (event) => event.stopPropagation(); // mdBook would turn the page
    course.follow(({ language }) => {
      radio.checked = radio.value === language;
    });
  }
  document.addEventListener('lab-progress', () => showProgress(start));
  progress.show();
  if (location.protocol !== 'file:') adaptToTextOnly();
})();
