// The page of routes shows the progress on each. Once the reader follows one, "Next" and the arrows stay on it.
/// <reference path="place.js" />
// biome-ignore lint/correctness/noUnusedVariables: front.js and work.js use it
const routes = (() => {
  const { make } = course;
  const KEY = 'course-route';
  /** @typedef {{title: string, pages: {name: string, title: string}[]}} Route */

  /** @type {(text: string | null) => Route | undefined} */
  function parse(text) {
    try {
      /** @type {Route} */
      const route = JSON.parse(text ?? '');
      return route.pages.every(({ name }) => typeof name === 'string') ? route : undefined;
    } catch {
      return undefined;
    }
  }

  const followed = () => parse(stored.load(KEY));

  /** @param {Element} box */
  function addProgress(box) {
    let heading = box.previousElementSibling;
    while (heading && !heading.matches('h2')) heading = heading.previousElementSibling;
    const links = [...box.querySelectorAll('a')];
    const pages = links.map((link) => ({ name: progress.nameOf(link.href), title: link.textContent }));
    const title = heading?.textContent;
    const route = JSON.stringify({ title, pages });
    if (followed()?.title === title) stored.save({ [KEY]: route }); // its pages may have changed since
    const follow = make('a', {});
    const leave = make('button', { className: 'route-leave' }, 'Stop following it');
    const count = make('span', {});
    box.prepend(make('div', { className: 'start' }, follow, count, leave));

    // A reader who joins a route keeps a place that is on it.
    const startsOver = () => leave.hidden && place.indexIn(pages) < 0;

    function show() {
      const done = progress.listed(progress.KEYS.done);
      const left = pages.filter(({ name }) => !done.has(name));
      leave.hidden = stored.load(KEY) !== route;
      const next = left.length > 0 && !startsOver() ? place.next(pages) : undefined;
      follow.href = next?.href ?? course.root + (left[0] ?? pages[0]).name;
      follow.textContent = next && !leave.hidden ? `Continue: ${next.title}` : 'Follow this route';
      count.textContent = `${pages.length - left.length} of ${pages.length} pages finished`;
    }
    follow.onclick = () => {
      if (startsOver()) place.forget();
      stored.save({ [KEY]: route });
    };
    leave.onclick = () => {
      stored.save({ [KEY]: '' });
      show();
      follow.focus();
    };
    document.addEventListener('lab-progress', show);
  }

  /** @param {Route} route */
  function lead({ title, pages }) {
    const index = pages.findIndex(({ name }) => name === progress.page);
    if (index < 0) return;
    const previous = pages[index - 1] ?? { name: 'routes.html' };
    const next = pages[index + 1] ?? { name: 'routes.html', title: 'You have reached its end' };
    for (const [side, { name }] of Object.entries({ previous, next })) {
      // mdBook's arrow keys follow these links, too.
      for (const arrow of document.querySelectorAll(`nav a.${side}`)) arrow.setAttribute('href', course.root + name);
    }
    const usual = document.querySelector('#next + p');
    const label = make('a', { className: 'route-name', href: `${course.root}routes.html` }, `Your route: ${title}`);
    if (usual?.querySelector('a')?.href === course.root + next.name) return usual.prepend(label);
    const link = make('a', { href: course.root + next.name, onclick: () => progress.finish() }, next.title);
    usual?.before(make('p', { className: 'route-next' }, label, link));
    usual?.prepend('In the full course: ');
  }

  for (const box of document.querySelectorAll('.route')) addProgress(box);
  const route = followed();
  if (route) lead(route);
  // "Continue" could never move on from a page that cannot be finished.
  if (progress.canFinish()) place.track(route?.pages);
  progress.show();
  return { KEY, parse, followed };
})();
