// The live pages of the store and of the Raft cluster, each with three real nodes behind it.
import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';

import { inaccessible, openAt, shot, tabTo, trouble, wider } from './book.mjs';
import { threeNodes } from './nodes.mjs';

const HOSTILE = '<b>lake</b>.jpg';
const SYSTEMS = [
  { system: 'store', program: process.env.STORE, key: 'alps' },
  { system: 'raft', program: process.env.RAFT, key: 'photo-size' },
];

const leaderOn = (page) => page.locator('lab-node', { hasText: 'leader' });

for (const { system, program, key } of SYSTEMS) {
  describe(system, () => {
    let nodes;
    let browser;

    async function visit(node, options = {}) {
      const page = await browser.page({ at: nodes.originOf(node), ...options });
      await page.goto('/');
      await leaderOn(page).waitFor();
      return page;
    }

    before(async () => {
      nodes = await threeNodes(program, `${process.env.DATA}/${system}`);
      browser = await openAt(nodes.originOf(0), nodes.stopAll);
      await nodes.startAll();
    });
    after(() => browser.close());

    test('a value is written by keyboard at one node, and read as text at another', async () => {
      const [writer, reader] = [await visit(0), await visit(1)];
      await tabTo(writer, '[name=value]');
      await writer.keyboard.type(HOSTILE);
      await writer.keyboard.press('Enter');
      await writer.getByText(`Done: ${key} has version`).waitFor();
      await reader.getByRole('row', { name: key }).waitFor();
      await tabTo(reader, '[value=GET]');
      await reader.keyboard.press('Enter');
      await reader.getByText(`${key} is “${HOSTILE}”`).waitFor();
      assert.deepEqual([...trouble(writer), ...trouble(reader)], []);
    });

    test('it can be read in light and dark, on a desk and on a phone', async () => {
      for (const scheme of ['light', 'dark']) {
        for (const width of [1280, 390]) {
          const page = await visit(0, { scheme, size: [width, 900] });
          assert.deepEqual([...(await inaccessible(page)), ...(await wider(page)), ...trouble(page)], []);
          await shot(page, `${system}-live-${scheme}-${width}`);
          await page.close();
        }
      }
    });

    test('when the leader dies its page says so, and the others show the next', async () => {
      const name = await leaderOn(await visit(0)).locator('.lab-title').textContent();
      const leader = Number(name.match(/\d/)[0]) - 1;
      const [own, other] = [await visit(leader), await visit((leader + 1) % 3)];
      await nodes.stop(leader);
      await own.getByText('node does not answer').waitFor();
      await leaderOn(other).filter({ hasNotText: name }).waitFor();
    });
  });
}
