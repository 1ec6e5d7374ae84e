// node views.ts LAUNCHER PORT [PART OF A NAME]: a view is its URL, and says only what is known. It starts its own node.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { DevNode } from './dev-node.ts';
import { User } from './user.js';

const [launcher, port, part = ''] = process.argv.slice(2);
const node = new DevNode(launcher, port);
let link = await node.start();
let user: User;

const LONG_NAME = 'com.example.fulfilment.warehouse-events.shipment-status-changed.v2';
const HOUR_MS = 3_600_000;

const times = <T>(count: number, make: (i: number) => T): T[] => Array.from({ length: count }, (_, i) => make(i));
const dialog = () => user.page.locator('dialog[open]');
const rows = () => user.page.locator('.records tr.row');
const status = (text: RegExp) => user.sees(text, '.count');

async function confirm(): Promise<void> {
  await dialog().locator('.command').waitFor();
  for (const label of await dialog().locator('label', { hasText: 'To confirm' }).all()) {
    await label.locator('input').fill(await label.locator('b').innerText());
  }
  for (const consent of await dialog().getByLabel('I accept').all()) await consent.check();
  await dialog().locator('button.go').click();
  await dialog().getByRole('status').waitFor();
}

/** Waits for the next responses to a polled call; the first may have been requested earlier. */
async function polled(call: string): Promise<void> {
  for (let i = 0; i < 2; i++) await user.page.waitForResponse((response) => new URL(response.url()).pathname === `/api/${call}`);
}

const checks: Record<string, () => Promise<void>> = {
  'a wrong token gets a message': async () => {
    await user.opens('/');
    await user.page.getByLabel('Link or token').fill('wrong');
    await user.presses('Enter');
    await user.sees('The token is wrong or has expired.');
    await user.page.getByLabel('Link or token').fill(link.href);
    await user.presses('Enter');
    await user.sees('Consumer lag');
  },

  'a record appears in the list of a new topic, and may be a tombstone': async () => {
    await user.opens('/topics/fresh/messages');
    await user.sees('This topic is empty.');
    await user.click('Send…');
    await user.sees('Enter a value, or select the tombstone.');
    await dialog().getByLabel('Key').fill('gone');
    await dialog().getByLabel('Tombstone').check();
    await confirm();
    await user.click('Close');
    await user.sees('null', '.records tbody');
  },

  'a record of another producer appears in an empty list': async () => {
    await user.opens('/topics/live/messages');
    await user.sees('This topic is empty.');
    node.produce('live', [{ value: 'old' }]);
    await user.sees('old', '.records tbody');
  },

  'a live tail counts only new records, and keeps them over a pause': async () => {
    await user.click('Follow live');
    await status(/^Live tail: 0 new records/);
    assert.equal(await rows().count(), 0);
    node.produce('live', [{ value: 'first' }]);
    await status(/^Live tail: 1 new record/);
    await user.click('Follow live');
    await status(/^Paused: 1 new record/);
    node.produce('live', [{ value: 'second' }]);
    await user.click('Follow live');
    await status(/^Live tail: 2 new records/);
    assert.equal(await rows().count(), 2);
  },

  'a live tail restarts with a query, and misses no burst and no new partition': async () => {
    await user.page.getByLabel('Search all partitions').fill('burst');
    await status(/^Live tail: 0 new matching records/);
    assert.equal(await rows().count(), 0);
    node.produce('live', times(1500, (i) => ({ value: `burst ${i}` })));
    await status(/^Live tail: 1,500 new matching records/);
    await user.sees(/were skipped/);
    node.run(['topic', 'alter', 'live', '--partitions', '2']);
    node.produce('live', [{ value: 'burst in a new partition', partition: 1 }]);
    await user.sees('in a new partition', '.records tbody');
  },

  'a link to a record leads to all records of its key, whatever its characters': async () => {
    await user.opens('/topics/orders/messages?start=0.1&at=0.1');
    await user.click('Records with this key');
    await status(/^5 found/);
    // Only recent traffic counts.
    node.produce('busy', times(500, (i) => ({ key: i % 5 < 3 ? 'a "b" c' : `key ${i}`, value: 'x' })));
    await user.opens('/topics/busy/keys');
    await user.click(user.page.locator('main a[href*="q=key"]').first());
    await status(/^200 found/);
  },

  'more pages add to the total, and stay while the time passes': async () => {
    await user.opens('/topics/orders/messages?q=bulk&since=1h');
    await status(/^200 found, \d+ of 505 records/);
    await user.click('Load more');
    await status(/^400 found, \d+ of 505 records/);
    await user.page.evaluate(() => {
      const now = Date.now;
      Date.now = () => now() + 120_000;
    });
    await user.click(rows().first());
    await user.sees('CreateTime');
    await polled('topic');
    assert.match(await user.text(), /400 found/);
  },

  'the export and the send-back use the view': async () => {
    await user.opens('/topics/ship_dlq/messages');
    await user.page.getByLabel('From', { exact: true }).selectOption('1h');
    await status(/Since/);
    const download = user.page.waitForEvent('download');
    await user.page.getByLabel('Export matching records').selectOption('jsonl');
    assert.equal(readFileSync(await (await download).path(), 'utf8').trim().split('\n').length, 2);
    await user.click('Send back…');
    await confirm();
    await user.opens('/topics/ship/messages?q=letter');
    await status(/^2 found/);
  },

  'a stopped group skips a record, and its lag is the sum of its rows': async () => {
    await user.opens('/groups?g=billing');
    await user.click('Skip this record…');
    await confirm();
    await user.click('Close');
    await user.sees('Lag 494', 'figcaption');
    await user.sees('494', '.offsets');
  },

  'the undo command stays, and going back opens no dialog': async () => {
    await user.click('Reset offsets…');
    await user.click('Specific offset');
    await dialog().getByLabel('Offset', { exact: true }).fill('x');
    await user.sees('The error above prevents a plan.');
    await dialog().getByLabel('Offset', { exact: true }).fill('100');
    await confirm();
    await user.click('Close');
    await user.click('Topics');
    await user.page.goBack();
    await user.sees('405', '.offsets');
    assert.equal(await dialog().count(), 0);
    await user.sees('millrace ', '.undo');
  },

  'an open reset becomes possible when the members leave': async () => {
    const member = node.spawn(['consume', 'ship_dlq', '--group', 'leaving', '--from-beginning']);
    try {
      await user.opens('/groups?g=leaving');
      await user.sees('millrace-consume', '.members', 60_000);
      await user.sees('Lag 0', 'figcaption');
      await user.click('Reset offsets…');
      await user.click('Earliest');
      await user.sees('The group has 1 active member.');
      assert.ok(await dialog().locator('button.go').isDisabled());
    } finally {
      member.kill();
    }
    await dialog().getByText('active member').waitFor({ state: 'detached', timeout: 60_000 });
    await confirm();
    await user.click('Close');
    await user.sees('Lag 10', 'figcaption');
    // The consumer's own commits are no changes.
    await user.opens('/changes?q=leaving');
    await user.sees('Before: ship_dlq-0=10');
    assert.equal(await user.page.locator('.changes tbody tr').count(), 1);
  },

  'a deleted topic keeps its result, and returns without the dialog': async () => {
    await user.opens('/topics/fresh/settings');
    await user.click('Delete topic…');
    await confirm();
    await user.sees('See all topics');
    await user.sees('To undo:', 'dialog[open]');
    await user.click('Close');
    node.run(['topic', 'create', 'fresh']);
    await user.sees('retention.ms');
    assert.equal(await dialog().count(), 0);
  },

  'the global search opens a setting, which takes and shows units': async () => {
    await user.page.getByLabel('Find').fill('retention.ms');
    await user.presses('Enter');
    await user.page.waitForURL(/q=retention\.ms/);
    await user.sees(/settings match/);
    await user.click(/^retention\.ms$/);
    await dialog().getByLabel('Value').first().fill('30d');
    await user.sees('30 d (2592000000)', 'dialog[open]');
    await confirm();
    await user.click('Close');
    await user.sees(/^30 ?d/, '.settings');
  },

  'the time zone applies to the changes at once': async () => {
    await user.opens('/changes');
    const time = user.page.locator('.changes tbody td').first();
    const utc = await time.innerText();
    await user.click(user.page.locator('.clock'));
    await user.sees('Time, UTC+5:30');
    assert.notEqual(await time.innerText(), utc);
    await user.click(user.page.locator('.clock'));
  },

  'a phone cuts no name and no figure': async () => {
    const cutElements: string[] = [];
    await user.page.setViewportSize({ width: 360, height: 740 });
    const paths = ['', 'topics', 'groups', 'groups?g=billing', `groups?g=${LONG_NAME}`, 'clients', 'brokers', 'trash', 'access', 'changes'];
    for (const path of [...paths, ...['keys', 'groups', 'settings'].map((tab) => `topics/${LONG_NAME}/${tab}`)]) {
      await user.opens(`/${path}`);
      await user.page.locator('h1').waitFor();
      await user.page.waitForFunction(() => !document.querySelector('.loading'));
      const cut = await user.page.evaluate(() =>
        [...document.querySelectorAll('html, nav, .scroll, td, th')]
          .filter((element) => !element.closest('.hidden') && element.scrollWidth > element.clientWidth + 1)
          .map((element) => element.outerHTML.slice(0, 120)),
      );
      cutElements.push(...cut.map((element) => `/${path}: ${element}`));
    }
    await user.page.setViewportSize({ width: 1440, height: 900 });
    assert.deepEqual(cutElements, []);
  },

  'without the node nothing is called empty, and its restart asks for the token': async () => {
    await user.opens('/topics');
    await user.sees('orders');
    await node.stop();
    await user.sees('This data is out of date.');
    await user.sees(/^No response for/);
    await user.page.getByLabel('Find').fill('nothing');
    await user.sees('The node is not responding.', '.hits');
    link = await node.start();
    await user.sees('Sign in with a token');
    assert.doesNotMatch(await user.page.content(), /orders/);
  },
};

function fill(): void {
  node.run(['topic', 'create', 'busy', 'fresh', 'live', 'orders', 'ship', 'ship_dlq', LONG_NAME, '--partitions', '1']);
  const headers = [{ key: 'kafka_dlt-original-topic', value: 'ship' }];
  node.produce('ship_dlq', times(10, (i) => ({ value: `letter ${i}`, headers, timestamp: Date.now() - (i < 8 ? 3 * HOUR_MS : 0) })));
  node.produce('orders', [...times(5, (i) => ({ key: 'order 7', value: `step ${i}` })), ...times(500, (i) => ({ key: 'other', value: `bulk ${i}` }))]);
  node.produce(LONG_NAME, times(2000, () => ({ key: LONG_NAME, value: 'x' })));
  node.run(['consume', 'orders', '--group', 'billing', '--from-beginning', '-n', '10']);
  node.run(['consume', LONG_NAME, '--group', LONG_NAME, '--from-beginning', '-n', '1']);
}

try {
  fill();
  user = await User.at(link.origin, { timezoneId: 'Asia/Kolkata' });
  await user.goesThrough(Object.entries(checks).filter(([name], i) => i === 0 || name.includes(part)));
} finally {
  await node.remove();
}
