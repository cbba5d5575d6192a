// What the tests of the book share: a browser, the pages, and functions that tell what is wrong
// with a page. Each of these returns a list of sentences, empty when all is well; guards.test.mjs
// shows that each can fail.
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import path from 'node:path';
import { chromium } from 'playwright-core';

import { isChosen } from '../chosen.mjs';
import { EXEMPTIONS } from './exemptions.mjs';
import { serve } from './server.mjs';

export const BOOK = process.env.BOOK;
export const SAMPLE = process.env.SAMPLE; // a book of one chapter: sample/
export const SHOTS = process.env.SHOTS;
export const THEMES = ['light', 'rust', 'coal', 'navy', 'ayu'];

const READABLE_PX = 12;
const AXE = readFileSync(createRequire(import.meta.url).resolve('axe-core/axe.min.js'), 'utf8');
const FLAGS = [
  '--no-sandbox',
  '--disable-gpu',
  '--disable-quic',
  '--no-first-run',
  '--disable-background-networking',
  '--disable-component-update',
  '--disable-sync',
  '--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1',
];

/** The chapters of SUMMARY.md in their order: {title, url}, the url relative to the book's root. */
export const CHAPTERS = [
  ...readFileSync('src/SUMMARY.md', 'utf8').matchAll(/\[(.+?)\]\((.+?)\.md\)/g),
].map(([, title, file]) => ({ title, url: `/${file}.html` }));

/** Those that the tests with [chapter] in their names are to open. */
export const CHOSEN = CHAPTERS.filter(({ url }) => isChosen(url.slice(1).replace(/html$/, 'md')));

export const hasDiagram = ({ url }) => readFileSync(path.join(BOOK, url), 'utf8').includes('language-mermaid');

/** At most `count` of these chapters, spread evenly over the book. */
export const sampleOf = (chapters, count) => chapters.filter((_, index) => (index * count) % chapters.length < count);

/** The book, or what else stands in `folder`; `extra` as in serve(). */
export async function open(extra = {}, folder = BOOK) {
  const server = await serve(folder, extra);
  return openAt(server.origin, () => server.stop());
}

/** A browser for what is served at `origin`; `stop` is called when it is closed. */
export async function openAt(origin, stop) {
  const browser = await chromium.launch({
    executablePath: process.env.CHROMIUM,
    headless: true,
    args: FLAGS,
  });
  return {
    origin,
    /**
     * A page in a fresh profile; `size` is [width, height], `at` the server. page.seen keeps what
     * goes wrong.
     */
    async page({ scheme = 'light', size = [1280, 900], script = true, at = origin } = {}) {
      const context = await browser.newContext({
        baseURL: at,
        colorScheme: scheme,
        javaScriptEnabled: script,
        viewport: { width: size[0], height: size[1] },
      });
      const page = await context.newPage();
      page.seen = watch(page, at);
      return page;
    },
    /** An open dashboard or playground keeps running, which slows down the tests that follow. */
    closePages: () => Promise.all(browser.contexts().map((context) => context.close())),
    async close() {
      await browser.close();
      await stop();
    },
  };
}

/** Notes every error in the console and every request that is not for the book's own server. */
function watch(page, origin) {
  const seen = { errors: [], outside: [] };
  page.on('console', (message) => {
    const text = message.text();
    if (message.type() === 'error' || text.startsWith('Could not find the language')) seen.errors.push(text);
  });
  page.on('pageerror', (error) => seen.errors.push(String(error)));
  page.on('requestfailed', (request) => {
    const error = request.failure()?.errorText;
    // Aborted: the page was left before it had everything.
    if (error !== 'net::ERR_ABORTED') seen.errors.push(`${request.url()}: ${error}`);
  });
  page.on('response', (response) => {
    if (response.status() >= 400) seen.errors.push(`${response.url()}: ${response.status()}`);
  });
  page.on('request', (request) => {
    if (!/^(data|blob|about):/.test(request.url()) && !request.url().startsWith(`${origin}/`)) {
      seen.outside.push(request.url());
    }
  });
  page.on('websocket', (socket) => {
    if (!socket.url().startsWith(`${origin.replace('http', 'ws')}/`)) seen.outside.push(socket.url());
  });
  return seen;
}

/** Goes to a page and waits until its fonts and diagrams are there. */
export async function visit(page, url) {
  await page.goto(url, { waitUntil: 'load' });
  await settled(page);
}

export async function settled(page) {
  await page.waitForLoadState('load');
  await page.evaluate(() => document.fonts.ready);
  await page.evaluate(() => typeof drawDiagrams === 'function' && drawDiagrams()); // as if scrolled to them
}

/** Presses Tab until the focus is where `selector` says. */
export async function tabTo(page, selector) {
  const limit = CHAPTERS.length + 100; // the sidebar has a link to each, and comes first
  for (let presses = 0; presses < limit; ++presses) {
    await page.keyboard.press('Tab');
    if (await page.evaluate((wanted) => document.activeElement.matches(wanted), selector)) return;
  }
  throw new Error(`the Tab key does not lead to ${selector}`);
}

export function trouble(page) {
  return [
    ...page.seen.errors.map((text) => `the console says: ${text}`),
    ...page.seen.outside.map((url) => `this request leaves the machine: ${url}`),
  ];
}

const used = new Set(); // the exemptions that were needed

/** `options` are those of axe.run(); without any, it applies all its rules. */
export async function inaccessible(page, exemptions = EXEMPTIONS, options = {}) {
  if (!(await page.evaluate(() => 'axe' in window))) await page.evaluate(AXE);
  const { violations } = await page.evaluate(
    async (given) => ({ violations: (await window.axe.run(document, given)).violations }),
    { ...options, resultTypes: ['violations'] }, // or it also describes every element that passes
  );
  return violations.flatMap(({ id, help, nodes }) =>
    nodes.flatMap(({ target, html }) => {
      const exemption = exemptions.find(
        (known) => known.rule === id && target.join(' ').includes(known.target),
      );
      if (exemption) used.add(exemption);
      return exemption ? [] : [`${id}: ${help}: ${target.join(' ')}: ${html.slice(0, 160)}`];
    }),
  );
}

/** The exemptions that no page needed so far. */
export const unneeded = (exemptions = EXEMPTIONS) => exemptions.filter((known) => !used.has(known));

export async function wider(page) {
  return page.evaluate(() => {
    const { scrollWidth, clientWidth } = document.documentElement;
    if (scrollWidth <= clientWidth) return [];
    const widest = [...document.querySelectorAll('main *')]
      .filter(
        (element) => element.getBoundingClientRect().right > clientWidth && !element.closest('svg'),
      )
      .slice(0, 3)
      .map((element) => element.outerHTML.slice(0, 120));
    return [
      `the page is ${scrollWidth} px wide and the window ${clientWidth}: ${widest.join(' | ')}`,
    ];
  });
}

/** Diagrams that are not drawn, or are drawn without a name or without any size. */
export async function undrawn(page) {
  return page.evaluate(() => {
    const left = [...document.querySelectorAll('pre > code.language-mermaid')].map(
      (code) => `not drawn: ${code.textContent.slice(0, 60)}`,
    );
    const bad = [...document.querySelectorAll('.diagram')].filter((picture) => {
      const svg = picture.querySelector('svg');
      return (
        !svg ||
        svg.getBoundingClientRect().width < 50 ||
        svg.querySelectorAll('text, foreignObject').length < 2 ||
        !picture.getAttribute('aria-label') ||
        !document.getElementById(picture.getAttribute('aria-describedby'))
      );
    });
    return [...left, ...bad.map((picture) => `drawn badly: ${picture.outerHTML.slice(0, 200)}`)];
  });
}

/** Diagrams with text that is too small, in px on the screen. */
export const tooSmall = (page) =>
  page.evaluate(
    (readable) =>
      [...document.querySelectorAll('.diagram')].flatMap((picture) => {
        const sizes = [...picture.querySelectorAll('text, foreignObject p, foreignObject span')]
          .filter((element) => element.textContent.trim())
          .map((element) => {
            const box = element.closest('text, foreignObject');
            const { a, b } = box.getScreenCTM();
            return parseFloat(getComputedStyle(element).fontSize) * Math.hypot(a, b);
          });
        const smallest = Math.min(...sizes);
        return smallest < readable ? [`${picture.ariaLabel}: ${smallest.toFixed(1)} px`] : [];
      }),
    READABLE_PX,
  );

export async function shot(page, name) {
  await page.screenshot({ path: path.join(SHOTS, `${name}.png`), fullPage: true });
}
