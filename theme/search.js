// A search result leads to a section, and mdBook marks the words. If that section has a word only inside a fold, this
// opens the fold. Other folds stay closed, because they may hold a solution. A long section scrolls to its first mark.
/// <reference path="place.js" />
addEventListener('load', () => {
  const items = [...document.querySelectorAll('main :is(h1, h2, h3, mark[data-markjs]:not([hidden] *))')];
  const rest = items.slice(items.findIndex((item) => item.matches(':target')) + 1);
  const end = rest.findIndex((item) => !item.matches('mark'));
  const marks = end < 0 ? rest : rest.slice(0, end);
  for (const mark of marks) {
    const same = marks.filter((other) => other.textContent.toLowerCase() === mark.textContent.toLowerCase());
    if (same.some((other) => other.checkVisibility())) continue;
    course.unfold(mark);
  }
  const [arrival] = /** @type {PerformanceNavigationTiming[]} */ (performance.getEntriesByType('navigation'));
  if (arrival?.type !== 'navigate') return; // a reload and Back restore the reader's own position
  const first = marks.find((mark) => mark.checkVisibility());
  const top = first?.getBoundingClientRect().top ?? 0;
  // Near the top of the window, no diagram that is drawn later can come above it and push it out of view.
  if (top > innerHeight / 2) scrollBy(0, top - 120);
});

// mdBook scrolls to the top to open the search. Closing it returns to the text, unless the reader has scrolled on. The
// position is kept in sessionStorage, because the reader may open a result and come back.
(() => {
  const search = document.getElementById('mdbook-search-wrapper');
  if (!search) return;
  const KEY = `lab-before-search/${location.pathname}`;
  let position = ''; // in case storage is blocked

  function remember() {
    const heading = place.headingInView(); // diagrams above it may be drawn meanwhile
    position = JSON.stringify([heading?.id, heading?.getBoundingClientRect().top]);
    try {
      sessionStorage.setItem(KEY, position);
    } catch {
      // Then the position lasts as long as the page.
    }
  }

  function goBack() {
    const [id, top] = JSON.parse(position || sessionStorage.getItem(KEY) || '[]');
    const heading = document.getElementById(id);
    if (heading) scrollBy(0, heading.getBoundingClientRect().top - top);
  }

  /** @param {Event} event */
  function beforeInput(event) {
    if (search?.checkVisibility()) {
      if (search.getBoundingClientRect().bottom > 0) requestAnimationFrame(() => search.checkVisibility() || goBack());
      return;
    }
    const isToggle = event.target instanceof Element && event.target.closest('#mdbook-search-toggle') !== null;
    if (isToggle || (event instanceof KeyboardEvent && ['s', '/'].includes(event.key))) remember();
  }
  for (const type of ['click', 'keydown']) addEventListener(type, beforeInput, true);
  // Back can close the search too. A listener of ours would run after mdBook's handler.
  const followUrl = window.onpopstate;
  window.onpopstate = (event) => {
    beforeInput(event);
    followUrl?.call(window, event);
  };
})();
