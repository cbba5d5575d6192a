// A search result leads to a section, and mdBook marks the words. If that section has a word only inside a fold, this
// opens the fold. Other folds stay closed, because they may hold a solution.
/// <reference path="settings.js" />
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
