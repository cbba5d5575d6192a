// Starts each <lab-playground>, <lab-exercise> and <lab-history> when it nears the screen. Their code is in web/, which
// may still be missing while ./lab up builds it.
/// <reference path="building.js" />
/// <reference path="version.js" />
// biome-ignore lint/correctness/noUnusedVariables: print.js uses it
const startWidget = (() => {
  const RETRY_MS = 2000;
  const RETRIES = 5; // after an error while waiting, because ./lab up restarts its server once
  /** @type {Record<string, string[]>} */
  const BUNDLES = {
    'lab-playground': ['playground'],
    'lab-exercise': ['playground', 'editor'],
    'lab-history': ['history'],
  };
  /** @type {Map<string, Promise<unknown>>} */
  const loaded = new Map();
  /** @type {Map<Element, Promise<void>>} */
  const started = new Map();

  /** @param {string} bundle */
  const filesOf = (bundle) => [`${bundle}.js`, `${bundle}.css`];

  /** @param {string} bundle */
  async function isBuilt(bundle) {
    const urls = filesOf(bundle).map((name) => `${course.root}web/${name}`);
    const requests = urls.map((url) => fetch(url, { method: 'HEAD', cache: 'no-cache' }));
    const responses = await Promise.all(requests).finally(() => siteVersion.verify(filesOf(bundle)));
    return responses.every(({ status }) => status !== 404);
  }

  /** @param {string} bundle */
  function load(bundle) {
    const [script, href] = filesOf(bundle).map(siteVersion.urlOf);
    const styled = new Promise((onload, reject) => {
      const onerror = () => reject(new Error(`${bundle}.css could not be loaded.`));
      document.head.append(Object.assign(document.createElement('link'), { rel: 'stylesheet', href, onload, onerror }));
    });
    return Promise.all([styled, import(script)]).finally(() => siteVersion.verify(filesOf(bundle)));
  }

  /**
   * Returns the parts of web/build that the element still needs, if any.
   * @param {Element} element
   */
  async function tryToStart(element) {
    if (location.protocol === 'file:') throw new Error('It needs a web server: run python3 -m http.server in book/.');
    for (const bundle of BUNDLES[element.localName]) {
      // A browser remembers a failed import, so wait until it can succeed.
      if (!loaded.has(bundle) && !(await isBuilt(bundle))) return ['bundles'];
      if (!loaded.has(bundle)) loaded.set(bundle, load(bundle));
      await loaded.get(bundle);
    }
    return /** @type {Element & {start(): Promise<string[]>}} */ (element).start();
  }

  /** @type {(element: Element, retries?: number) => Promise<void>} */
  async function launch(element, retries = 0) {
    try {
      const missing = await tryToStart(element);
      if (missing.length === 0) return building.finish(element);
      building.wait(element, missing.map((part) => `web:${part}`));
      setTimeout(() => launch(element, RETRIES), RETRY_MS);
    } catch (error) {
      if (retries > 0) setTimeout(() => launch(element, retries - 1), RETRY_MS);
      else fail(element, error);
    }
  }

  /** @type {(element: Element, error: unknown) => void} */
  function fail(element, error) {
    building.finish(element);
    const text = `This part of the page could not start. ${error instanceof Error ? error.message : error}`;
    element.replaceChildren(course.make('p', { role: 'status' }, text));
  }

  /** @param {Element} element */
  function start(element) {
    if (!started.has(element)) started.set(element, launch(element));
    return started.get(element);
  }

  const observer = new IntersectionObserver(
    (entries) => {
      for (const { target, isIntersecting } of entries) if (isIntersecting) start(target);
    },
    { rootMargin: '400px' },
  );
  const widgets = document.querySelectorAll(Object.keys(BUNDLES).join());
  for (const widget of widgets) observer.observe(widget);
  // Without web/, every widget says so at once, including those in closed folds.
  course.isTextOnly.then((isTextOnly) => {
    if (isTextOnly && location.protocol !== 'file:') for (const one of widgets) building.wait(one, ['web:bundles']);
  });

  const playgrounds = [...document.querySelectorAll('lab-playground')];
  const editors = [...document.querySelectorAll('lab-exercise')];
  function startLinked() {
    for (const one of playgrounds.filter((one) => location.hash.startsWith(`#play=${one.getAttribute('name')}&`))) {
      course.unfold(one);
      start(one);
    }
    const editor = editors.find((one) => location.hash === `#editor=${one.getAttribute('name')}`);
    if (editor) course.unfold(editor);
    editor?.scrollIntoView();
  }
  addEventListener('hashchange', startLinked);
  startLinked();
  return start;
})();
