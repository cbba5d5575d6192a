// While ./lab up is still compiling: asks it for what this page is missing, and shows how far it is. That covers
// playgrounds and editors (playground.js), and the dashboards that the page links to.
/// <reference path="progress.js" />
// biome-ignore lint/correctness/noUnusedVariables: playground.js uses it
const building = (() => {
  const { make, hasBuilder } = course;
  const POLL_MS = 1000;
  const ENDPOINT = `${course.root}lab/builds`;
  const CANNOT_BUILD = 'This part is missing. Run ./lab book build, which installs what it needs and builds it.';
  const FORWARDED =
    'This part is not built yet, and ./lab takes no requests from this host name. ' +
    `Run ./lab down, then LAB_ALLOW_HOSTS=${location.hostname} ./lab up.`;
  const isInSession1 = progress.partOf(course.root + progress.page).startsWith('Session 1:');
  const isFrontPage = document.querySelector('.hero') !== null;
  // A reader of these pages is about to do the first exercise, so its checker and editor are requested in advance.
  const upcoming = isFrontPage || isInSession1 ? ['session-1'] : [];

  /**
   * @typedef {object} Status
   * @property {string} building
   * @property {{done: number, total: number, secondsLeft: number} | null} progress
   * @property {string[]} failed
   * @property {Record<string, string>} pendingDashboards the system at each port that does not respond yet
   */
  /** @type {Map<Element, {names: string[], box: HTMLElement}>} */
  const waiting = new Map();
  /** @type {Status | undefined} */
  let status;
  let sent = '';
  let rejection = ''; // what to tell the reader if ./lab has rejected the last request

  /** @param {number} seconds */
  function timeLeft(seconds) {
    if (seconds < 15) return 'a few seconds left';
    if (seconds < 90) return `about ${10 * Math.round(seconds / 10)} seconds left`;
    return `about ${Math.round(seconds / 60)} minutes left`;
  }

  /** @type {(names: string[], current: string) => string} */
  function activity(names, current) {
    if (names.includes(current)) return 'Compiling it now';
    if (current === '') return 'Starting';
    if (current === 'lab') return 'Next in line. First, ./lab is setting up its own tools';
    return `Waiting while ./lab compiles ${/^[a-z]+$/.test(current) ? `the ${current} system` : 'another part'}`;
  }

  /** @param {Element | null} host */
  function textOnly(host) {
    const part = host?.matches('lab-exercise') ? 'an editor' : 'a playground';
    const isFolded = host?.closest('.in-browser') && document.documentElement.dataset.way === 'browser';
    const steps = isFolded ? ' For steps that work without it, choose “On your machine” in the menu bar.' : '';
    return `The full book has ${part} here, but this copy has only the text. Run ./lab book build to add it.${steps}`;
  }

  /** @param {{names: string[], box: HTMLElement}} entry */
  function draw({ names, box }) {
    const [text, bar] = /** @type {[HTMLElement, HTMLProgressElement]} */ ([...box.children]);
    const { building: current = '', progress, failed = [] } = status ?? {};
    bar.hidden = !hasBuilder || rejection !== '' || names.some((name) => failed.includes(name));
    const steps = progress ? `: ${progress.done} of ${progress.total} steps, ${timeLeft(progress.secondsLeft)}.` : '…';
    const advice = !hasBuilder && names.includes('web:bundles') ? textOnly(box.parentElement) : CANNOT_BUILD;
    text.textContent = bar.hidden ? rejection || advice : activity(names, current) + steps;
    if (progress) bar.value = progress.done / progress.total;
    else bar.removeAttribute('value');
  }

  /** Only the page in front may change the order, and it does so once each time that it comes to the front. */
  async function request() {
    const entries = [...waiting].sort(([a], [b]) => Number(b === dialog) - Number(a === dialog));
    const wanted = new Set(entries.flatMap(([, { names }]) => names));
    const body = [...wanted, ...upcoming].join(' ');
    if (document.hidden || body === sent || body === '') return;
    const response = await fetch(ENDPOINT, { method: 'POST', body });
    rejection = response.ok ? '' : response.status === 403 ? FORWARDED : CANNOT_BUILD;
    sent = body;
  }

  /**
   * Shows the progress at the end of `host`.
   * @type {(host: Element, names: string[]) => void}
   */
  function wait(host, names) {
    const bar = make('progress', { ariaLabel: 'Build progress' });
    const box = waiting.get(host)?.box ?? make('div', { className: 'building' }, make('span', {}), bar);
    const entry = { names, box };
    waiting.set(host, entry);
    if (box.parentElement !== host) host.append(box);
    draw(entry);
  }

  /** @param {Element} host */
  function finish(host) {
    waiting.get(host)?.box.remove();
    waiting.delete(host);
  }

  // A link to a dashboard that is not running yet leads to this page instead, however the reader opens it.
  const links = [...document.querySelectorAll('a')]
    .filter((link) => link.closest('main') && link.hostname === '127.0.0.1' && link.origin !== location.origin)
    .map((link) => ({ link, address: link.href, port: link.port }));
  const title = make('h2', { id: 'building-title' }, 'The dashboard opens when its system runs');
  const dialog = make('dialog', { className: 'building-dialog' }, title);
  dialog.setAttribute('aria-labelledby', title.id);
  dialog.append(make('form', { method: 'dialog' }, make('button', {}, 'Read on meanwhile')));
  dialog.onkeydown = (event) => event.stopPropagation(); // mdBook would turn the page
  dialog.onclose = () => {
    finish(dialog);
    history.replaceState(null, '', location.pathname);
  };

  /** @param {Status['pendingDashboards']} pending */
  function followDashboards(pending) {
    for (const [index, { link, address, port }] of links.entries()) {
      const fragment = `#dashboard-${index}`;
      link.href = port in pending ? fragment : address;
      if (location.hash !== fragment) continue;
      if (!(port in pending)) return location.replace(address);
      wait(dialog, [pending[port]]);
      if (dialog.open) continue;
      document.body.append(dialog);
      dialog.showModal();
    }
  }

  async function update() {
    const mayBePending = links.length > 0 && (!status || Object.keys(status.pendingDashboards).length > 0);
    if (waiting.size === 0 && !mayBePending) return request();
    const fresh = /** @type {Status} */ (await (await fetch(ENDPOINT)).json());
    status = fresh;
    followDashboards(fresh.pendingDashboards);
    await request();
    waiting.forEach(draw);
  }

  async function poll() {
    await update().catch(() => {}); // the server restarts once, when the supervisor takes it over
    setTimeout(poll, POLL_MS);
  }

  if (hasBuilder) poll();
  addEventListener('focus', () => {
    sent = '';
  });
  return { wait, finish };
})();
