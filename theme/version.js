// Notices when the site is replaced under this page. README.md explains how. The scripts of an outdated page may be
// gone from the server, so this one runs first and uses no other.
const siteVersion = (() => {
  const UPDATED = 'The course was updated. Reload the page to continue.';
  const HASHED_NAME = /[\w-]+-[0-9a-f]{8}\.(js|css)\b/g; // as mdBook names its search index, and the theme's files
  const TIMEOUT_MS = 30_000;
  const folder = new URL('../web/', /** @type {HTMLScriptElement} */ (document.currentScript).src);
  const notice = Object.assign(document.createElement('p'), { className: 'update-notice', role: 'alert' });
  /** @type {Record<string, string>} the hash that each file of web/ had when this page first saw it listed */
  let first = {};
  let latest = first;

  /**
   * Empty if the request fails, because a missing version is not an update.
   * @type {(url: URL | string, cache: RequestCache) => Promise<string>}
   */
  async function textOf(url, cache) {
    if (location.protocol === 'file:') return '';
    const response = fetch(url, { cache, signal: AbortSignal.timeout(TIMEOUT_MS) });
    return response.then((one) => (one.ok ? one.text() : '')).catch(() => '');
  }

  async function readVersions() {
    try {
      latest = JSON.parse(await textOf(new URL('versions.json', folder), 'no-store'));
      first = { ...latest, ...first };
    } catch {
      // The list is missing, or the server sent an error page in its place.
    }
  }

  function announce() {
    document.querySelector('main')?.prepend(notice);
    notice.textContent = UPDATED;
    return Object.assign(new Error(UPDATED), { name: 'Updated' });
  }

  /** Resolves to whether the server's copy of this page names a file that ours does not. */
  async function checkPage() {
    const names = (await textOf(location.href, 'no-cache')).match(HASHED_NAME) ?? [];
    const own = document.documentElement.outerHTML;
    const isOutdated = names.some((name) => !own.includes(name));
    if (isOutdated) announce();
    return isOutdated;
  }

  // The browser may have taken this page from its cache. The page is compared last, so the list is not newer than it.
  const hasWidgets = document.querySelector('lab-playground, lab-exercise, lab-history, lab-figure') !== null;
  const parsed = new Promise((resolve) => addEventListener('DOMContentLoaded', resolve));
  const wasOutdated = Promise.all([hasWidgets && readVersions(), parsed]).then(checkPage);
  // mdBook loads its search index as a script, when the search first opens.
  addEventListener('error', ({ target }) => target instanceof HTMLScriptElement && checkPage(), true);

  /**
   * The URL of a script or a style sheet in web/. Throws if that file is known to have changed.
   * @param {string} name
   */
  function urlOf(name) {
    if (name in first && first[name] !== latest[name]) throw announce();
    return new URL(name in first ? `${name}?v=${first[name]}` : name, folder).href;
  }

  /**
   * Call this after downloading files of web/, or failing to. Rejects if one of them does not belong to this page.
   * @param {string[]} names
   */
  async function verify(names) {
    if (await wasOutdated) throw announce();
    await readVersions();
    for (const name of names) urlOf(name);
  }

  return { urlOf, verify };
})();
Object.assign(globalThis, { siteVersion }); // for web/engine/assets.ts
