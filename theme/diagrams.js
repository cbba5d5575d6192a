// @ts-nocheck: this older script has no types, but typed scripts refer to it.
// Draws the Mermaid diagrams of a page in the colours of the book's theme and for the width of the
// window, and again whenever either changes. In a sequence diagram messages take time: their arrows
// fall. Where this script does not run, a diagram stays what it is on the page: its source, followed
// by the same thing in words. Mermaid is large, so it loads only when a diagram nears the screen.
// If it cannot be loaded, the words replace the source.
// biome-ignore lint/correctness/noUnusedVariables: print.js uses it
const drawDiagrams = (() => {
  'use strict';

  const blocks = [...document.querySelectorAll('pre > code.language-mermaid')];
  if (blocks.length === 0) return () => Promise.resolve();

  const diagrams = blocks.map((code, index) => ({
    pre: code.parentElement,
    source: code.textContent,
    picture: pictureFor(code, index),
    isInColumn: code.closest('.designs') !== null, // which is as narrow as a phone
    index,
  }));

  /** The element a drawing goes into: one image for a screen reader, named by its accTitle. */
  function pictureFor(code, index) {
    const picture = document.createElement('div');
    picture.className = 'diagram';
    picture.setAttribute('role', 'img');
    const title = /^\s*accTitle\s*:\s*(.+)$/m.exec(code.textContent);
    picture.setAttribute('aria-label', title ? title[1].trim() : 'Diagram');
    const words = wordsAfter(code);
    if (words) {
      words.id ||= `diagram-${index}-words`;
      picture.setAttribute('aria-describedby', words.id);
    }
    return picture;
  }

  function wordsAfter(code) {
    const next = code.parentElement.nextElementSibling;
    return next && next.matches('details') ? next : null;
  }

  const phone = matchMedia('(max-width: 600px)');
  const FALL = 22; // by so much an arrow is lower at its head than at its tail, in px

  const COLORS = {
    background: '--bg', text: '--fg', box: '--lab-accent-paper', border: '--links', group: '--lab-raised',
  };

  /** Puts the theme's variables back in place of their values, so that a dark diagram turns light on paper. */
  function withVariables(svg, resolved) {
    const channels = (color) => String(color.match(/[\d.]+/g)?.slice(0, 3));
    return svg.replace(/rgba?\([^)]*\)/g, (color) => {
      const role = Object.keys(COLORS).find((one) => channels(resolved[one]) === channels(color));
      return role ? `var(${COLORS[role]})` : color;
    });
  }

  function colours() {
    const style = getComputedStyle(document.documentElement);
    const probe = document.body.appendChild(document.createElement('i')); // Mermaid cannot resolve light-dark()
    const colour = (name) => {
      probe.style.color = `var(${name})`;
      return getComputedStyle(probe).color;
    };
    const resolved = {
      ...Object.fromEntries(Object.entries(COLORS).map(([role, name]) => [role, colour(name)])),
      dark: style.colorScheme === 'dark',
      font: style.fontFamily,
      phone: phone.matches,
    };
    probe.remove();
    return resolved;
  }

  function configure(c, source) {
    mermaid.initialize({
      startOnLoad: false,
      securityLevel: 'strict',
      theme: 'base',
      fontFamily: c.font,
      flowchart: { wrappingWidth: 260, ...(c.phone && { nodeSpacing: 30, minNodeWidth: 60 }) },
      sequence: { mirrorActors: false, messageMargin: 30 + FALL, ...(c.phone && columns(source)) },
      themeVariables: {
        darkMode: c.dark,
        fontFamily: c.font,
        background: c.background,
        primaryColor: c.box,
        primaryTextColor: c.text,
        primaryBorderColor: c.border,
        secondaryColor: c.group,
        secondaryTextColor: c.text,
        secondaryBorderColor: c.border,
        tertiaryColor: c.group,
        tertiaryTextColor: c.text,
        tertiaryBorderColor: c.border,
        lineColor: c.text,
        arrowheadColor: c.text,
        textColor: c.text,
        titleColor: c.text,
        edgeLabelBackground: c.background,
        noteBkgColor: c.group,
        noteTextColor: c.text,
        noteBorderColor: c.border,
        activationBkgColor: c.box,
        activationBorderColor: c.border,
      },
    });
  }

  /** What makes the lines of a sequence diagram fit side by side on a phone, with text that is still
   * as large as around it. */
  function columns(source) {
    const room = Math.max(innerWidth, 320) - 60; // without the margins; a window may have no width for a moment
    const count = Math.max(2, source.match(/^\s*(participant|actor)\s/gm)?.length ?? 2);
    const width = Math.round((room / count) * 0.7);
    return { wrap: true, width, actorMargin: Math.round((room - count * width) / (count - 1)), height: 40 };
  }

  /** On a phone what would go from left to right goes down. */
  const turned = (source) => source.replace(/^(\s*(?:flowchart|direction)\s+)LR\b/gm, '$1TB');

  function letMessagesFall(picture) {
    for (const line of picture.querySelectorAll('line[data-et="message"]')) {
      const [x1, y1, x2] = ['x1', 'y1', 'x2'].map((name) => Number(line.getAttribute(name)));
      const isLost = line.getAttribute('marker-end')?.includes('crosshead');
      const part = isLost ? 0.7 : 1; // a lost message ends on its way
      line.setAttribute('y1', y1 - FALL);
      line.setAttribute('x2', x1 + part * (x2 - x1));
      line.setAttribute('y2', y1 - FALL + part * FALL);
      const angle = (Math.atan(FALL / (x2 - x1)) * 180) / Math.PI;
      for (let text = line.previousElementSibling; text?.matches('.messageText'); text = text.previousElementSibling) {
        text.setAttribute('transform', `rotate(${angle} ${(x1 + x2) / 2} ${y1}) translate(0 ${-FALL / 2})`);
      }
    }
  }

  let drawnIn = ''; // the colours that the page's diagrams have, or are being drawn in
  let round = 0;

  async function draw() {
    const wanted = colours();
    const key = JSON.stringify(wanted);
    if (key === drawnIn) return;
    drawnIn = key;
    const mine = ++round;
    for (const diagram of diagrams) {
      configure({ ...wanted, phone: wanted.phone || diagram.isInColumn }, diagram.source);
      await drawOne(diagram, mine, wanted);
      if (mine !== round) return; // theme or width changed: that call draws all of them anew
    }
  }

  async function drawOne({ pre, source, picture, index }, mine, resolved) {
    if (pre.isConnected) pre.after(picture); // Mermaid measures text where it will stand
    try {
      const drawn = phone.matches ? turned(source) : source;
      const { svg } = await mermaid.render(`diagram-${index}-${mine}`, drawn, picture);
      if (mine !== round) return;
      picture.innerHTML = withVariables(svg, resolved);
      letMessagesFall(picture);
      picture.dataset.theme = drawnIn;
      pre.remove();
    } catch (error) {
      picture.remove();
      console.error(`This diagram cannot be drawn: ${error.message}\n${source}`);
    }
  }

  const OWN_COPY = `${course.root}web/mermaid.tiny.js`; // ./lab puts it there; mdBook alone does not
  const PUBLIC_COPY = {
    src: 'https://cdn.jsdelivr.net/npm/@mermaid-js/tiny@12.4.0/dist/mermaid.tiny.js',
    integrity: 'sha384-f/gxit8xff7HzczRbcTof6mBSo4lfqfGTKUIc+UKssAKVB8ZtP5p83Z/b+1HyyV0',
    crossOrigin: 'anonymous',
    referrerPolicy: 'no-referrer',
  };
  const LOAD_TIMEOUT_MS = 5000;

  const load = (script) =>
    new Promise((resolve) => {
      const events = { onload: () => resolve(true), onerror: () => resolve(false) };
      document.head.append(course.make('script', { ...script, ...events }));
    });

  /** A server that is down or failing is no reason to contact another host. Some answer 403 for a missing file. */
  async function lacksOwnCopy() {
    if (location.protocol === 'file:') return true;
    const response = await fetch(OWN_COPY, { method: 'HEAD' }).catch(() => undefined);
    return [403, 404].includes(response?.status);
  }

  async function loadPublicCopy() {
    const timer = setTimeout(showWords, LOAD_TIMEOUT_MS); // a firewall may never respond
    return load(PUBLIC_COPY).finally(() => clearTimeout(timer));
  }

  function showWords() {
    for (const { pre } of diagrams) {
      const words = wordsAfter(pre.querySelector('code'));
      if (!words) continue;
      words.open = true;
      pre.hidden = true;
    }
  }

  async function start() {
    const src = `${OWN_COPY}?v=${PUBLIC_COPY.integrity}`; // after an upgrade, the cached copy must not be used
    const isLoaded = (await load({ src })) || ((await lacksOwnCopy()) && (await loadPublicCopy()));
    if (!isLoaded) return showWords();
    await document.fonts.ready;
    phone.addEventListener('change', draw);
    new MutationObserver(draw).observe(document.documentElement, { attributeFilter: ['class'] });
    await draw();
  }

  let started;
  const startOnce = () => (started ??= start());
  const observer = new IntersectionObserver(
    (entries) => entries.some(({ isIntersecting }) => isIntersecting) && startOnce(),
    { rootMargin: '600px' },
  );
  for (const { pre } of diagrams) observer.observe(pre);
  return startOnce;
})();
