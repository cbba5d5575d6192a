// The live pages of the store and of the Raft cluster, each with three real nodes behind it.
import assert from 'node:assert/strict';
import { after, afterEach, before, describe, test } from 'node:test';

import { isChosen } from '../chosen.mjs';
import { inaccessible, openAt, shot, tabTo, trouble, wider } from './book.mjs';
import { threeNodes } from './nodes.mjs';

const HOSTILE = '<b>lake</b>.jpg';
const SYSTEMS = [
  { system: 'store', topic: 'store', program: process.env.STORE, key: 'alps' },
  { system: 'raft', topic: 'consensus', program: process.env.RAFT, key: 'photo-size' },
];

const leaderOn = (page) => page.locator('.lab-member', { hasText: 'leader' });

for (const { system, program, key } of SYSTEMS.filter(({ topic }) => isChosen(topic))) {
  describe(system, () => {
    let nodes;
    let browser;

    async function visit(node, options = {}) {
      const page = await browser.page({ at: nodes.originOf(node), ...options });
      await page.goto('/');
      await leaderOn(page).waitFor();
      await page.getByText('All 3 nodes respond').waitFor();
      return page;
    }

    /** The cluster's own nodes are the only other servers that a dashboard may ask. */
    const troubleOf = (page) =>
      trouble(page).filter((text) => ![0, 1, 2].some((node) => text.includes(`machine: ${nodes.originOf(node)}/`)));

    before(async () => {
      nodes = await threeNodes(program, `${process.env.DATA}/${system}`, { sharesDashboards: true });
      browser = await openAt(nodes.originOf(0), nodes.stopAll);
      await nodes.startAll();
    });
    afterEach(() => browser.closePages());
    after(() => browser.close());

    test('a value is written by keyboard at one node, and read as text at another', async () => {
      const [writer, reader] = [await visit(0), await visit(1)];
      await tabTo(writer, '[name=value]');
      await writer.keyboard.type(HOSTILE);
      await writer.keyboard.press('Enter');
      await writer.getByText(`Done: ${key} has version`).waitFor();
      await reader.getByRole('cell', { name: HOSTILE }).nth(2).waitFor(); // on all three nodes
      await tabTo(reader, '[value=GET]');
      await reader.keyboard.press('Enter');
      await reader.getByText(`${key} is “${HOSTILE}”`).waitFor();
      assert.deepEqual([...troubleOf(writer), ...troubleOf(reader)], []);
    });

    test('it can be read in light and dark, on a desk and on a phone', async () => {
      for (const scheme of ['light', 'dark']) {
        for (const width of [1280, 390]) {
          const page = await visit(0, { scheme, size: [width, 900] });
          assert.deepEqual([...(await inaccessible(page)), ...(await wider(page)), ...troubleOf(page)], []);
          await shot(page, `${system}-live-${scheme}-${width}`);
          await page.close();
        }
      }
    });

    test('polls that time out are not reported as a lost majority', async () => {
      const page = await visit(0);
      const leader = Number((await leaderOn(page).locator('.lab-title').textContent()).match(/\d/)[0]) - 1;
      const stall = (offset) => page.route(`${nodes.originOf((leader + offset) % 3)}/**`, () => {});
      await Promise.all([stall(1), stall(2)]);
      await page.locator('.lab-member', { hasText: 'slow to report' }).nth(1).waitFor();
      await page.getByText('All 3 nodes respond').waitFor();
      await stall(0);
      await page.getByText(/-1, .*-3 are not responding in time, so this page cannot tell/).waitFor();
      await page.unroute(`${nodes.originOf((leader + 1) % 3)}/**`);
      await page.getByText(/^\S+ and \S+ are not responding in time/).waitFor();
    });

    test('when the leader dies, its own page shows the next one and can still write', async () => {
      const name = await leaderOn(await visit(0)).locator('.lab-title').textContent();
      const leader = Number(name.match(/\d/)[0]) - 1;
      const own = await visit(leader);
      await nodes.stop(leader);
      await own.getByText(`${name} is not responding, but`).waitFor();
      await own.locator('.lab-member', { hasText: `${name} not responding` }).waitFor();
      const next = await leaderOn(own).locator('.lab-title').textContent();
      await own.getByLabel('Send to').selectOption({ label: next });
      await own.getByLabel('Value').fill('after.jpg');
      await own.getByRole('button', { name: 'Write' }).click();
      await own.getByRole('cell', { name: 'after.jpg' }).nth(1).waitFor();
      await shot(own, `${system}-live-failover`);
      assert.deepEqual(await inaccessible(own), []);
    });
  });

  test(`${system}: without --dashboard-ports, a page asks only its own node and still shows a failover`, async (t) => {
    const nodes = await threeNodes(program, `${process.env.DATA}/${system}-alone`);
    const browser = await openAt(nodes.originOf(0), nodes.stopAll);
    t.after(() => browser.close());
    await nodes.startAll();
    const page = await browser.page();
    await page.goto('/');
    const name = await leaderOn(page).locator('.lab-title').textContent();
    const leader = Number(name.match(/\d/)[0]) - 1;
    const other = await browser.page({ at: nodes.originOf((leader + 1) % 3) });
    await other.goto('/');
    await leaderOn(other).waitFor();
    await other.getByRole('button', { name: 'Write' }).click();
    await other.getByRole('row', { name: key }).waitFor();
    await nodes.stop(leader);
    await leaderOn(other).filter({ hasNotText: name }).waitFor();
    await other.getByText('This page cannot poll every node.').waitFor();
    assert.equal(await other.locator('#bar a, #chapter:visible').count(), 0);
    await shot(other, `${system}-live-alone`);
    assert.deepEqual(trouble(other), []);
  });
}
