// What the reader has done. Each exercise ends with a box, which a passed check or a solved challenge ticks (they fire
// "lab-solved"). So does each page with a section "Next", whose link ticks it. The sidebar and the course map show it.
/// <reference path="settings.js" />
// biome-ignore lint/correctness/noUnusedVariables: the other scripts use it
const progress = (() => {
  const { make } = course;
  const KEYS = { done: 'course-done', solved: 'course-solved' };
  // Exercises that readers may have ticked on another page.
  const MOVED = ['your-raft-step-5-persistence', 'a-node-catches-up'].map((id) => `consensus/raft-homework.html#${id}`);
  const opened = /** @type {HTMLAnchorElement | null} */ (document.querySelector('#mdbook-sidebar a.active'));
  const page = opened ? nameOf(opened.href) : '';
  /** @type {{name: string, box: HTMLInputElement, needs: string[]}[]} */
  const marks = [];

  /**
   * An exercise keeps its tick when its number or its minutes change.
   * @param {string} href
   */
  function nameOf(href) {
    const name = href.replace(course.root, '').replace(/#exercise-(?:\d+-)?(.*?)(?:-\d+-minutes)?$/, '#$1');
    return MOVED.includes(name) ? name.replace('raft-homework', '06-state-machine') : name;
  }

  /** @type {(key: string) => Set<string>} */
  function listed(key) {
    try {
      return new Set(JSON.parse(stored.load(key) ?? '[]').map(nameOf));
    } catch {
      return new Set();
    }
  }

  /** @type {(key: string, name: string, isListed: boolean) => void} */
  function record(key, name, isListed) {
    const names = listed(key);
    if (isListed) names.add(name);
    else names.delete(name);
    stored.save({ [key]: JSON.stringify([...names]) });
    show();
  }

  /** @type {(widget: Element, step?: number) => string} */
  function idOf(widget, step = Number(widget.getAttribute('step'))) {
    return `${widget.localName.replace('lab-', '')}/${widget.getAttribute('name')}/${step}`;
  }

  /** @type {(name: string, words: string, needs: string[]) => HTMLElement} */
  function boxFor(name, words, needs) {
    const box = make('input', { type: 'checkbox', autocomplete: 'off' }); // as for the menus in settings.js
    box.onchange = () => record(KEYS.done, name, box.checked);
    marks.push({ name, box, needs });
    return make('label', { className: 'mark' }, box, ` ${words}`);
  }

  /**
   * An exercise is done when its first editor passes or, without one, when all its challenges are solved.
   * @param {Element} heading
   */
  function addExerciseBox(heading) {
    const section = [heading];
    for (let one = heading.nextElementSibling; one && !one.matches('h1, h2, h3'); one = one.nextElementSibling) {
      section.push(one);
    }
    /** @type {(tag: string) => Element[]} */
    const all = (tag) => section.flatMap((one) => (one.matches(tag) ? one : [...one.querySelectorAll(tag)]));
    const widgets = all('lab-exercise').length > 0 ? all('lab-exercise').slice(0, 1) : all('lab-playground');
    const needs = widgets.map((widget) => idOf(widget));
    section.at(-1)?.after(boxFor(nameOf(`${page}#${heading.id}`), 'I have done this exercise', needs));
  }

  /** @param {Event} event */
  function onSolved(event) {
    const widget = /** @type {Element} */ (event.target);
    if (!widget.hasAttribute('name')) return;
    const id = idOf(widget, /** @type {CustomEvent<{step: number} | null>} */ (event).detail?.step);
    record(KEYS.solved, id, true);
    const solved = listed(KEYS.solved);
    for (const { name, needs } of marks) {
      if (needs.includes(id) && needs.every((one) => solved.has(one))) record(KEYS.done, name, true);
    }
  }

  function show() {
    const done = listed(KEYS.done);
    for (const { name, box } of marks) box.checked = done.has(name);
    for (const link of document.querySelectorAll('a')) {
      if (link.closest('.chapter, .map, .route table')) link.classList.toggle('done', done.has(nameOf(link.href)));
    }
    document.dispatchEvent(new Event('lab-progress'));
  }

  /**
   * The title of the part of SUMMARY.md that lists a page.
   * @param {string} href
   */
  function partOf(href) {
    let title = '';
    for (const one of document.querySelectorAll('.chapter .part-title, .chapter a')) {
      if (!(one instanceof HTMLAnchorElement)) title = one.textContent;
      else if (one.href === href) return title;
    }
    return '';
  }

  const finish = () => record(KEYS.done, page, true);
  const canFinish = () => marks.some(({ name }) => name === page);

  /**
   * The link under "Next" and the arrow below it finish a page. So does the arrow key, once the reader is that far.
   * @param {Element} next
   */
  function finishOnLeaving(next) {
    for (const at of ['#next ~ p a', '.nav-wrapper a.next']) {
      document.querySelector(at)?.addEventListener('click', finish);
    }
    // mdBook, whose listener is on the document, prevents the default when it turns the page.
    addEventListener('keydown', ({ key, defaultPrevented }) => {
      if (key === 'ArrowRight' && defaultPrevented && next.getBoundingClientRect().top < innerHeight) finish();
    });
  }

  if (opened) {
    const part = partOf(opened.href);
    if (part) document.querySelector('main h1')?.before(make('p', { className: 'eyebrow' }, part));
    for (const heading of document.querySelectorAll('main :is(h2, h3)[id^="exercise-"]')) addExerciseBox(heading);
    const next = document.getElementById('next');
    if (next && !document.querySelector('.hero')) {
      next.before(boxFor(page, 'I have finished this page', []));
      finishOnLeaving(next);
    }
  }
  document.addEventListener('lab-solved', onSolved);
  show();
  addEventListener('pageshow', show); // by now the sidebar has the headings of this page, too
  addEventListener('storage', show); // another tab of the book
  return { KEYS, page, nameOf, idOf, listed, partOf, show, finish, canFinish };
})();
