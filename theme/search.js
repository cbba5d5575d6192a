// A search result leads to a section, and mdBook marks the words. If that section has a word only inside a fold, this
// opens the fold. Other folds stay closed, because they may hold a solution.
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
    mark.scrollIntoView({ block: 'center' });
  }
});

// mdBook scrolls to the top to open the search. Closing it returns to the text, unless the reader has scrolled on.
(() => {
  const search = document.getElementById('mdbook-search-wrapper');
  if (!search) return;
  let goBack = () => {};
  /** @param {Event} event */
  function beforeInput(event) {
    if (search?.checkVisibility()) {
      if (search.getBoundingClientRect().bottom > 0) requestAnimationFrame(() => search.checkVisibility() || goBack());
      return;
    }
    if (event instanceof KeyboardEvent && !['s', '/'].includes(event.key)) return; // only these open the search
    const heading = place.headingInView(); // diagrams above it may be drawn meanwhile
    const top = heading?.getBoundingClientRect().top ?? 0;
    goBack = () => {
      scrollBy(0, (heading?.getBoundingClientRect().top ?? 0) - top);
      document.dispatchEvent(new Event('scroll')); // for mdBook's menu bar, as in layout.js
    };
  }
  for (const type of ['click', 'keydown']) addEventListener(type, beforeInput, true);
})();
