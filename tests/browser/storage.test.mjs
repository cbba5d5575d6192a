// The reader's work is never lost: answers, their versions, exports, and what earlier releases stored. Each browser has
// its own storage, so these tests run in all three. Their keys and pastes are events that a script sends.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { after, before, beforeEach, describe, test } from 'node:test';

import { openEditor } from './editor.mjs';
import { openSite } from './site.mjs';

const TIMEOUT = { timeout: 900_000 };
const FORMAT = 'distributed-systems-course/1';
const OFFER = 'Restore the replaced code';
const released = (name, commit = '8610f87') => readFileSync(`web/tests/released/${name}-${commit}.json`, 'utf8');

let site;
let tab;
before(async () => {
  site = await openSite();
});
after(() => site.close());

const textOf = (at) => tab.run((one) => document.querySelector(one).textContent, at);
const storage = () => tab.run(() => ({ ...localStorage }));

/** Opens the front page with only these items in storage. */
async function startWith(items) {
  await tab.goto(`${site.root}toc.html`);
  await tab.run(() => localStorage.clear());
  await tab.run((given) => void Object.assign(localStorage, given), items);
  await tab.goto(site.root);
}

function controlsOf(host) {
  const send = (type, fields) =>
    tab.run(
      ([at, name, given]) => {
        const event = Object.assign(new Event(name, { bubbles: true, cancelable: true }), given);
        event.clipboardData = { getData: () => given.text };
        document.querySelector(`${at} .ex-pane:not([hidden]) .cm-content`).dispatchEvent(event);
      },
      [host, type, fields],
    );
  const press = (label) =>
    tab.run(
      ([at, text]) => [...document.querySelectorAll(at)].find((one) => one.textContent === text).click(),
      [`${host} button`, label],
    );
  const key = (name, ctrlKey = true) => send('keydown', { key: name, ctrlKey });
  const paste = (text) => send('paste', { text });
  return {
    press,
    key,
    paste,
    overwrite: (text) => key('a').then(() => paste(text)),
    typeAndDelete: () => paste('x').then(() => key('Backspace', false)),
    text: (part) => textOf(`${host} ${part}`),
    choose: (label, value) =>
      tab.run(
        ([at, given]) => Object.assign(document.querySelector(at), given).dispatchEvent(new Event('change')),
        [`${host} [aria-label=${label}]`, { value }],
      ),
    /** What Download would save, because the editor draws only the lines in view. */
    files: () =>
      tab.run((at) => {
        const links = [];
        HTMLAnchorElement.prototype.click = function () {
          links.push(this);
        };
        [...document.querySelectorAll(`${at} button`)].find((one) => one.textContent === 'Download').click();
        links.push(...document.querySelectorAll(`${at} a[download]`));
        return Object.fromEntries(links.map((one) => [one.download, decodeURIComponent(one.href.split(',')[1])]));
      }, host),
    /** The reasons in the order of the list. */
    async versions() {
      await press('Versions');
      const textsOf = (at) => [...document.querySelectorAll(at)].map((one) => one.textContent);
      const reasons = await tab.run(textsOf, `${host} .ex-versions strong`);
      await press('Versions');
      return reasons;
    },
    async restore(reason, index = 0) {
      await press('Versions');
      const offers = `${host} [aria-label^="Restore: ${reason},"]`;
      await tab.run(([at, which]) => document.querySelectorAll(at)[which].click(), [offers, index]);
    },
  };
}

async function edit(...task) {
  const editor = await openEditor(site, tab, ...task);
  return { ...editor, ...controlsOf(editor.host) };
}

async function exported() {
  await tab.run(() => {
    URL.createObjectURL = (blob) => void blob.text().then((text) => Object.assign(window, { exported: text }));
    HTMLAnchorElement.prototype.click = () => {};
    document.body.appendChild(document.createElement('p')).dispatchEvent(new Event('lab-export', { bubbles: true }));
  });
  await tab.until(() => 'exported' in window);
  return tab.run(() => window.exported);
}

/** Returns the page's message. */
async function imported(content) {
  await tab.goto(site.root);
  await tab.run((text) => {
    const transfer = new DataTransfer();
    transfer.items.add(new File([text], 'work.json'));
    Object.assign(document.querySelector('.work input'), { files: transfer.files }).dispatchEvent(new Event('change'));
  }, content);
  await tab.until(() => document.querySelector('.work [role=status]').textContent !== '');
  return textOf('.work [role=status]');
}

for (const browser of ['Chromium', 'Firefox', 'WebKit']) {
  describe(browser, () => {
    before(async () => {
      tab = await site.openTab(browser);
    });
    beforeEach(() => startWith({}));
    after(() => tab.close());

    test('no number of edits evicts a pass, or the code before a Reset or an import', TIMEOUT, async () => {
      const first = await edit('relay', 'typescript');
      assert.match(await first.check(first.solution), /^Passed/);
      await first.overwrite('// before Reset');
      await first.press('Reset');
      await first.overwrite('// before an import');
      await imported(JSON.stringify({ format: FORMAT, items: { 'course-answer/relay/node.ts': '// imported' } }));
      const editor = await edit('relay', 'typescript');
      for (let paste = 0; paste < 12; paste++) await editor.overwrite(`// ${paste} ${'x'.repeat(300)}`);
      assert.equal(Object.keys(await storage()).filter((key) => key.startsWith('course-version/')).length, 3 + 8);
      await editor.restore('passed step 1');
      assert.deepEqual(await editor.files(), first.solution);
      for (const reason of ['before Reset', 'before an import']) {
        await editor.restore(reason);
        assert.deepEqual(await editor.files(), { 'node.ts': `// ${reason}` });
      }
    });

    test("the reader's first and last pass outlast our solution, and are listed first", TIMEOUT, async () => {
      const editor = await edit('hand-out', 'typescript');
      const own = (name) => ({ 'queue.ts': `${editor.solution['queue.ts']}// ${name}` });
      const pastedSolution = { 'queue.ts': `${editor.solution['queue.ts']}\n` };
      for (const files of [editor.solution, own('first'), own('second'), own('last'), pastedSolution]) {
        assert.match(await editor.check(files), /^Passed/);
      }
      for (let paste = 0; paste < 12; paste++) await editor.overwrite(`// ${paste} ${'x'.repeat(300)}`);
      assert.deepEqual(await editor.versions(), ['passed', 'passed', ...Array(8).fill('before a large deletion')]);
      for (const [index, name] of ['last', 'first'].entries()) {
        await editor.restore('passed', index);
        assert.deepEqual(await editor.files(), own(name));
      }
    });

    test('an answer of two files is saved, reset and restored as a whole', TIMEOUT, async () => {
      const editor = await edit('broadcast', 'c++');
      const own = { 'chat.hpp': '// my header', 'chat.cpp': '// my source' };
      await editor.overwrite(own['chat.cpp']);
      assert.equal((await storage())['course-answer/broadcast/chat.hpp'], editor.starter['chat.hpp']);
      await editor.press('chat.hpp');
      await editor.overwrite(own['chat.hpp']);
      await editor.press('Reset');
      await editor.key('z');
      assert.deepEqual(Object.keys(await storage()).filter((key) => key.startsWith('course-answer/')), []);
      await editor.press(OFFER);
      await editor.key('z');
      assert.deepEqual(await editor.files(), own);
      await editor.press('Reset');
      const reloaded = await edit('broadcast', 'c++');
      await reloaded.restore('before Reset');
      assert.deepEqual(await reloaded.files(), own);
    });

    test('the button after a restore keeps the current code, and lasts until the next change', TIMEOUT, async () => {
      const editor = await edit('hand-out', 'python');
      await editor.overwrite('# older');
      await editor.press('Reset');
      await editor.overwrite('# newer');
      await editor.restore('before Reset');
      for (const text of ['# newer', '# older']) {
        await editor.press(OFFER);
        assert.equal((await storage())['course-answer/hand-out/queue.py'], text);
      }
      await editor.paste('!');
      assert.match(await editor.text('.ex-note[aria-live]'), /^Your work is saved/);
      await editor.restore('before a restore');
      assert.deepEqual(await editor.files(), { 'queue.py': '# newer' });
    });

    test('the way back from a Reset lasts until typing, and more Resets keep that work', TIMEOUT, async () => {
      const work = { 'queue.py': '# real\n# work' };
      let editor = await edit('hand-out', 'python');
      await editor.overwrite(work['queue.py']);
      await editor.press('Reset');
      for (const act of [() => editor.press('Reset'), () => editor.key('s'), () => editor.files()]) {
        await act();
        assert.ok((await editor.text('.ex-note[aria-live]')).endsWith(OFFER));
      }
      editor = await edit('hand-out', 'python');
      assert.equal(await editor.text('.ex-note[aria-live]'), `This is the starter code. ${OFFER}`);
      for (let reset = 0; reset < 20; reset++) await editor.paste(`${reset}`).then(() => editor.press('Reset'));
      for (let paste = 0; paste < 9; paste++) await editor.overwrite(`// ${paste} ${'x'.repeat(300)}`);
      assert.equal((await editor.versions()).length, 8 + 8);
      await editor.restore('before Reset', 7);
      assert.deepEqual(await editor.files(), work);
    });

    test('an import takes the newer place, wherever it is in the book', TIMEOUT, async () => {
      const [early, late] = ['fundamentals/03-queue-pattern.html', 'consensus/04-leader-election.html'];
      const tick = async (page, index) => {
        await tab.goto(site.root + page);
        await tab.run((which) => document.querySelectorAll('.mark input')[which].click(), index);
        const place = (await storage())['course-last-page'];
        await tab.goto(site.root);
        return { place, file: await exported(), items: await storage() };
      };
      const [oldest, older, newest] = [await tick(late, 0), await tick(early, 0), await tick(early, 1)];
      assert.equal(Object.values(newest.items).filter((value) => value.includes(newest.place)).length, 1);
      // Stored data may have a time that names its place, and the place may have moved without it.
      const named = (one, place) => {
        const time = `${one.items['course-last-page-time']} ${one.place}`;
        return { items: { ...one.items, 'course-last-page': place, 'course-last-page-time': time } };
      };
      for (const [own, theirs, expected, message] of [
        [oldest, older, older, /now leads to "The queue pattern"/],
        [older, newest, newest, /now leads to "The queue pattern"/],
        [newest, oldest, newest, /still leads to your place in "The queue pattern"/],
        [named(newest, newest.place), oldest, newest, /still leads to your place/],
        [named(newest, older.place), oldest, oldest, /now leads to "Leader election in Raft"/],
      ]) {
        await startWith(own.items);
        assert.match(await imported(theirs.file), message);
        assert.equal(await tab.run(() => document.querySelector('.start a').href), site.root + expected.place);
      }
    });

    test('an import keeps a chosen theme, and does not follow a route that the reader has left', TIMEOUT, async () => {
      await startWith({ 'mdbook-theme': 'coal', 'course-route': '' });
      const items = { 'course-theme': 'navy', 'course-route': JSON.parse(released('storage'))['lab-route'] };
      const message = await imported(JSON.stringify({ format: FORMAT, items }));
      assert.match(message, /route is still "none".*theme is still "Coal"; the file has "Navy"/);
      const kept = await storage();
      assert.deepEqual([kept['mdbook-theme'], kept['course-route']], ['coal', '']);
    });

    test('with full storage, no file is saved, and the page says so until there is room', TIMEOUT, async () => {
      const editor = await edit('hand-out', 'c++');
      await tab.run((room) => {
        localStorage.setItem('room', 'x'.repeat(room));
        for (let size = 1 << 23; size >= 1; size >>= 1) {
          try {
            localStorage.setItem(`filler-${size}`, 'x'.repeat(size));
          } catch {
            // A smaller one may fit.
          }
        }
        localStorage.removeItem('room');
      }, editor.starter['queue.hpp'].length + 200);
      await editor.paste('// unsaved');
      assert.deepEqual(Object.keys(await storage()).filter((key) => key.startsWith('course-answer/')), []);
      for (const language of ['python', 'c++']) await editor.choose('Language', language);
      assert.match(await editor.text('.ex-note[aria-live]'), /^This browser cannot save your work/);
      assert.match(await exported(), /\/\/ unsaved/);
      await tab.run(() => localStorage.clear());
      await editor.key('s');
      assert.match(await editor.text('.ex-note[aria-live]'), /^Saved\./);
      assert.match((await storage())['course-answer/hand-out/queue.cpp'], /\/\/ unsaved/);
    });

    test('an undone edit in step 2 does not solve step 1, and a real one says whose code it is', TIMEOUT, async () => {
      const second = await edit('relay', 'python', 1);
      const host = second.host.replace('"2"', '"1"');
      await tab.run((at) => void startWidget(document.querySelector(at)), host);
      await tab.until((at) => document.querySelector(`${at} .cm-editor`) !== null, host);
      const first = controlsOf(host);
      const unsolved = await first.files();
      await second.typeAndDelete();
      assert.deepEqual([await first.files(), await first.text('.ex-caption')], [unsolved, '']);
      await second.paste('# mine\n');
      assert.deepEqual(await first.files(), await second.files());
      for (const one of [first, second]) assert.match(await one.text('.ex-caption'), /from our solution to step 1/);
      await second.press('Reset');
      assert.match(await second.text('.ex-note[aria-live]'), /^This is our solution to step 1\./);
      assert.deepEqual(await first.files(), unsolved);
    });

    test('after an undone edit in step 1, step 2 starts from our solution', TIMEOUT, async () => {
      const first = await edit('raft', 'python');
      await first.typeAndDelete();
      await first.choose('Step', '2');
      assert.deepEqual(await first.files(), first.solution);
      const second = await edit('raft', 'python', 1);
      assert.deepEqual(await second.files(), first.solution);
      assert.match(await second.text('.ex-caption'), /^This code starts from our solution to step 1\./);
    });

    test('an export carries the route, the settings and the versions', TIMEOUT, async () => {
      const editor = await edit('hand-out', 'python');
      await editor.overwrite('# mine');
      await editor.press('Reset');
      await tab.run(() => course.choose('way', 'machine'));
      await tab.run(() => document.querySelector('#mdbook-theme-navy').click());
      await tab.goto(`${site.root}routes.html`);
      await tab.run(() => {
        const route = document.querySelector('#consensus-only ~ .route');
        const done = [...route.querySelectorAll('table a[href*="fundamentals/"]')].map(({ href }) => href);
        localStorage.setItem('course-done', JSON.stringify(done.map(progress.nameOf)));
        route.querySelector('.start a').onclick();
      });
      await tab.goto(site.root);
      const file = await exported();
      await startWith({});
      assert.match(await imported(file), /now "Python".*now "On your machine".*route is now "Consensus only"/);
      assert.equal(await textOf('.start a'), 'Continue: What is consensus?');
      assert.ok(await tab.run(() => document.documentElement.classList.contains('navy')));
      await tab.run(() => course.choose('way', 'browser'));
      const elsewhere = await edit('hand-out', 'python');
      await elsewhere.restore('before Reset');
      assert.deepEqual(await elsewhere.files(), { 'queue.py': '# mine' });
    });

    test('an older export keeps the place and the language, and replaces whole answers', TIMEOUT, async () => {
      const own = { 'chat.hpp': '// my header', 'chat.cpp': '// my source' };
      await startWith({
        'course-language': 'python',
        'course-last-page': 'consensus/02-raft-overview.html#summary',
        'course-answer/broadcast/chat.hpp': own['chat.hpp'],
        'course-answer/broadcast/chat.cpp': own['chat.cpp'],
      });
      const place = await textOf('.start a');
      const message = await imported(released('export'));
      assert.match(message, /still "Python"; the file has "C\+\+".*your code for The broadcast in C\+\+/);
      assert.deepEqual([await textOf('.start a'), (await storage())['course-language']], [place, 'python']);
      const editor = await edit('broadcast', 'c++');
      assert.equal((await editor.files())['chat.hpp'], editor.starter['chat.hpp']);
      await editor.restore('before an import');
      assert.deepEqual(await editor.files(), own);
    });

    for (const kind of ['storage', 'export']) {
      test(`the ${kind} of 0.11.0 opens with its answer, version and place`, TIMEOUT, async () => {
        const content = released(kind, '472160c');
        await (kind === 'export' ? imported(content) : startWith(JSON.parse(content)));
        assert.match(await tab.run(() => document.querySelector('.start a').href), /message-passing.html#exercise-2/);
        const editor = await edit('hand-out', 'typescript');
        assert.deepEqual(await editor.files(), { 'queue.ts': '// current' });
        await editor.restore('before Reset');
        assert.deepEqual(await editor.files(), { 'queue.ts': '// before Reset' });
      });

      test(`the ${kind} of 0.10.0 opens with its answers, versions and place`, TIMEOUT, async () => {
        const content = released(kind, 'bc5e891');
        await (kind === 'export' ? imported(content) : startWith(JSON.parse(content)));
        assert.equal(await textOf('.start a'), 'Continue: Message passing');
        const editor = await edit('hand-out', 'typescript');
        const ending = async () => (await editor.files())['queue.ts'].split('\n').at(-1);
        assert.equal(await ending(), '// current');
        const reasons = ['before Reset', 'passed', 'before a restore'];
        assert.deepEqual(await editor.versions(), reasons);
        for (const reason of reasons.toReversed()) {
          await editor.restore(reason);
          assert.equal(await ending(), `// ${reason}`);
        }
      });

      test(`the ${kind} of 0.9.0 opens with its answers, backups and place`, TIMEOUT, async () => {
        await (kind === 'export' ? imported(released(kind)) : startWith(JSON.parse(released(kind))));
        assert.equal(await textOf('.start a'), 'Continue: Message passing');
        assert.equal(await tab.run(() => routes.followed()?.title ?? ''), kind === 'export' ? '' : 'Consensus only');
        const editor = await edit('hand-out', 'c++');
        const endings = async () => Object.values(await editor.files()).map((text) => text.trim().split('\n').at(-1));
        assert.deepEqual((await endings()).sort(), ['// current header', '// current source']);
        for (let paste = 0; paste < 10; paste++) await editor.overwrite(`// ${paste} ${'x'.repeat(300)}`);
        await editor.restore('backup', 1);
        assert.deepEqual((await endings()).sort(), ['// first header', '// first source']);
        await editor.restore('backup', 0);
        assert.deepEqual((await endings()).sort(), ['// first header', '// second source']);
        assert.match((await (await edit('broadcast', 'c++')).files())['chat.cpp'], /only the source/);
        const relay = await edit('relay', 'python');
        assert.match((await relay.files())['node.py'], /second attempt/);
        await relay.restore('backup');
        const { items } = JSON.parse(released('export'));
        const backup = Object.keys(items).find((key) => /^course-backup.*relay/.test(key));
        assert.deepEqual(await relay.files(), { 'node.py': items[backup] });
      });
    }
  });
}
