// Folds the sidebar, so that the whole course fits on one screen. Each heading of SUMMARY.md becomes a fold, and a
// session's fold goes inside the heading above it. Open at first are the headings above the separator, which are the
// four systems, and the folds around the current page. mdBook's own folding has no headings and ignores the keyboard.
/// <reference path="settings.js" />
(() => {
  const { make } = course;
  const contents = document.querySelector('#mdbook-sidebar .chapter');
  if (!contents) return;

  /**
   * Returns the list inside the new fold.
   * @type {(parent: Element, title: string, open: boolean) => Element}
   */
  function addFold(parent, title, open) {
    const list = make('ol', {});
    const summary = make('summary', { className: 'part-title' }, title);
    parent.append(make('li', {}, make('details', { open }, summary, list)));
    return list;
  }

  let group = contents;
  let list = contents;
  let isAboveSeparator = true;
  for (const item of [...contents.children]) {
    item.remove();
    if (item.matches('.spacer')) {
      isAboveSeparator = false;
      contents.append(item);
    } else if (item.querySelector('a')) {
      list.append(item);
    } else if (item.textContent.startsWith('Session ')) {
      list = addFold(group, item.textContent, false);
    } else if (item.matches('.part-title')) {
      group = addFold(contents, item.textContent, isAboveSeparator);
      list = group;
    }
  }
  contents.classList.add('folded');

  const current = contents.querySelector('a.active');
  if (!current) return;
  course.unfold(current);
  contents.parentElement?.scrollBy(0, current.getBoundingClientRect().top - innerHeight / 2);
})();
