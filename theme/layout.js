// Arranges a page for the chosen way: folds the steps of the other way, and puts an exercise's text beside its editor.
// It also gives an editor the sidebar's width, keeps the menu bar at the top, prepares tables for a phone, and marks
// choices as right or wrong.
/// <reference path="settings.js" />
(() => {
  const { make } = course;
  const PROSE = 30; // characters in a cell
  const WIDGETS = 'lab-playground, lab-exercise';
  const HEADINGS = 'h1, h2, h3';
  const WIDE_WINDOW_PX = 1620; // has room for the sidebar, the text and 90 columns of code
  let hasClosedSidebar = false;

  /** @type {(block: Element, way: string) => void} */
  function addFold(block, way) {
    const fold = make('details', { className: 'way' }, make('summary', {}, course.SETTINGS.way.options[way]));
    if (way === 'machine' && !course.isServed) {
      const link = make('a', { href: `${course.root}introduction.html#get-the-course` }, 'your own copy of the course');
      fold.append(make('p', { className: 'way-note' }, 'These steps run real processes, so they need ', link, '.'));
    }
    block.replaceWith(fold);
    fold.append(block);
    course.follow((chosen) => {
      const leads = chosen.way === way;
      if (leads !== fold.classList.contains('leads')) fold.open = leads;
      fold.classList.toggle('leads', leads);
    });
  }

  /**
   * The editor's block and its neighbors, up to the section's limits or another widget.
   * @param {Element} block
   */
  function textAround(block) {
    /** @type {(one: Element) => boolean} */
    const isOtherWidget = (one) => one.querySelector(WIDGETS) !== null || one.matches(`${WIDGETS}, .bench`);
    const run = [block];
    for (let one = block.previousElementSibling; one && !isOtherWidget(one); one = one.previousElementSibling) {
      run.unshift(one);
      if (one.matches(HEADINGS)) break;
    }
    for (let one = block.nextElementSibling; one && !isOtherWidget(one); one = one.nextElementSibling) {
      if (one.matches(HEADINGS)) break;
      run.push(one);
    }
    return run;
  }

  /** @param {Element} editor */
  function addBench(editor) {
    const block = editor.closest('main > *');
    if (!block || editor.closest('details:not(.way)') || block.querySelectorAll(WIDGETS).length > 1) return;
    const run = textAround(block);
    const bench = make('div', { className: 'bench' });
    run[0].before(bench);
    bench.append(...run);
    course.follow(() => bench.classList.toggle('split', editor.closest('.way:not(.leads)') === null));
  }

  /**
   * Closes the sidebar when the reader starts to work in an editor: once, and only for this page.
   * @param {Event} event
   */
  function makeRoomForCode(event) {
    const frame = /** @type {Element} */ (event.target).closest('.ex-code, .ex-tools')?.closest('.ex-frame');
    const toggle = /** @type {HTMLInputElement} */ (document.getElementById('mdbook-sidebar-toggle-anchor'));
    const isPassing = event instanceof KeyboardEvent && ['Tab', 'Shift', 'Escape'].includes(event.key);
    if (!frame || isPassing || hasClosedSidebar || !toggle.checked || innerWidth >= WIDE_WINDOW_PX) return;
    hasClosedSidebar = true;
    const { position } = getComputedStyle(frame);
    document.documentElement.classList.add('sidebar-resizing'); // turns off mdBook's animation
    toggle.click();
    stored.save({ 'mdbook-sidebar': 'visible' });
    // If the editor has only now moved beside its text, show the beginning of that text, which is the task.
    if (getComputedStyle(frame).position !== position) frame.closest('.bench')?.scrollIntoView();
    frame.scrollIntoView({ block: 'nearest' });
    document.documentElement.classList.remove('sidebar-resizing');
  }

  /**
   * After a single jump upward, mdBook leaves its menu bar in mid-screen until the next scroll event. An open
   * sidebar hides that until it closes.
   * @param {Event} event
   */
  function keepMenuBarAtTop({ isTrusted }) {
    const top = Number.parseFloat(document.getElementById('mdbook-menu-bar')?.style.top ?? '');
    if (isTrusted && top > scrollY) document.dispatchEvent(new Event('scroll'));
  }

  /**
   * Three columns of sentences do not fit on a phone, so text.css stacks such a table's cells, each under its heading.
   * @param {HTMLTableElement} table
   */
  function labelCells(table) {
    const headings = Array.from(table.tHead?.rows[0].cells ?? [], (cell) => cell.textContent);
    const cells = [...table.querySelectorAll('td')];
    if (headings.length < 3 || !cells.some((cell) => cell.textContent.length > PROSE)) return;
    table.classList.add('prose');
    for (const cell of cells) cell.dataset.heading = headings[cell.cellIndex];
  }

  /** @param {Element} choice */
  function markVerdict(choice) {
    const verdict = choice.querySelector('summary + p > strong')?.textContent.match(/^(Right|Wrong)\.$/);
    if (verdict) choice.setAttribute('data-verdict', verdict[1].toLowerCase());
  }

  for (const choice of document.querySelectorAll('.choice')) markVerdict(choice);
  for (const table of document.querySelectorAll('table')) labelCells(table);
  for (const block of document.querySelectorAll('main .on-machine')) addFold(block, 'machine');
  for (const block of document.querySelectorAll('main .in-browser')) addFold(block, 'browser');
  for (const editor of document.querySelectorAll('main lab-exercise:not([name=sandbox])')) addBench(editor);
  for (const type of ['pointerup', 'click', 'keydown']) document.addEventListener(type, makeRoomForCode, true);
  document.addEventListener('scroll', keepMenuBarAtTop);

  for (const { lastChild: text } of document.querySelectorAll('main [id^="exercise-"] > a')) {
    const at = text?.textContent?.search(/\(\d+ minutes\)$/) ?? -1;
    if (text instanceof Text && at >= 0) text.after(make('span', { className: 'minutes' }, text.splitText(at)));
  }
  const lead = document.querySelector('main > h1 + p');
  if (lead && /^About \d+ minutes/.test(lead.textContent)) lead.className = 'duration';
})();
