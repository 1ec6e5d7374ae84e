// What people come for, and how many clicks from the front page it may take; typing is none.
import assert from 'node:assert/strict';

/** Goes to what a word finds, by keys alone. */
export async function finds(user, word, hit) {
  await user.presses('/');
  await user.types(word);
  const hits = user.page.getByRole('option');
  await hits.filter({ hasText: hit }).first().waitFor();
  const above = (await hits.allInnerTexts()).findIndex((text) => hit.test(text));
  await user.presses(...Array(above).fill('ArrowDown'), 'Enter');
}

export const questions = {
  'is anything wrong': [0, (user) => user.page.locator('h1').waitFor()],

  // A record counts as late once it has waited for half a minute.
  'which group is behind': [0, (user) => user.sees('delay-alerts', undefined, 90_000)],

  'find one record by its key': [
    0,
    async (user) => {
      await finds(user, 'GGG', /GGG in flights/);
      await user.page.waitForURL(/q=key(%3A|:)GGG/);
      await user.page.locator('.records tbody a').first().waitFor();
      const keys = await user.page.locator('.records tbody td:nth-child(4)').allInnerTexts();
      assert.ok(keys.length > 0 && keys.every((key) => key === 'GGG'), `keys ${keys}`);
    },
  ],

  'which key is hot': [
    1,
    async (user) => {
      await finds(user, 'flights', /^flights\s*topic$/);
      await user.click('Partitions and keys');
      await user.sees(
        /^Partition 1 takes 28 % where 17 % would be even, because its two busiest keys, (DFW and ORD|ORD and DFW)/,
      );
    },
  ],

  'see the record that a group stands before': [
    2,
    async (user) => {
      await user.click('delay-alerts');
      await user.click(user.page.locator('table.offsets a[href*="at="]').first());
      await user.sees('CreateTime');
    },
  ],

  'send a record again': [
    2,
    async (user) => {
      await finds(user, 'GGG', /GGG in flights/);
      await user.click(user.page.locator('.records tbody a').first());
      await user.sees('CreateTime');
      await user.presses('s');
      await user.click(/^Send 1 record in/);
      await user.page.locator('dialog [role=status]').waitFor();
    },
  ],

  'move a group to the start': [
    4,
    async (user) => {
      await user.click('delay-alerts');
      await user.click('Reset offsets…');
      await user.click('Earliest');
      await user.sees(/Replays/);
      await user.click(/^Reset offsets in/);
      await user.page.locator('dialog [role=status]').waitFor();
    },
  ],

  'send dead letters back': [
    3,
    async (user) => {
      await finds(user, 'orders.dlq', /^orders\.dlq\s*topic$/);
      await user.click('Send back…');
      await user.click(/^Send back in/);
      await user.page.locator('dialog [role=status]').waitFor();
    },
  ],

  'which topic is the largest': [
    2,
    async (user) => {
      await user.click('Topics');
      await user.click('Size');
      await user.page.waitForURL(/by=size/);
      await user.page.locator('.topics tbody tr').first().getByText('flights').waitFor();
    },
  ],

  'create a topic': [
    3,
    async (user) => {
      await user.click('Topics');
      await user.click('Create topic…');
      await user.types('made-by-hand');
      await user.click(/^Create topic in/);
      await user.page.locator('dialog [role=status]').waitFor();
      await user.presses('Escape');
      await user.sees('made-by-hand');
    },
  ],

  'change a setting': [
    3,
    async (user) => {
      await finds(user, 'orders.dlq', /^orders\.dlq\s*topic$/);
      await user.click('Settings');
      await user.click(user.page.getByRole('link', { name: 'retention.ms', exact: true }));
      await user.presses('ControlOrMeta+a');
      await user.types('1209600000');
      await user.click(/^Set in/);
      await user.page.locator('dialog [role=status]').waitFor();
      await user.presses('Escape');
      await user.sees('1209600000');
    },
  ],

  'who changed what': [
    1,
    async (user) => {
      await user.click('Changes');
      await user.sees(/made-by-hand/);
    },
  ],

  'may this user do that': [
    2,
    async (user) => {
      await user.click('Access');
      await user.click(user.page.getByLabel('User', { exact: true }));
      await user.types('alice');
      await user.presses('Tab', 'Tab', 'Tab');
      await user.types('flights');
      await user.sees(/^(Yes|No)\./);
    },
  ],
};

/** Answers each question from the front page. */
export async function answer(user, [clicks, way]) {
  await user.opens('/');
  await user.page.locator('h1').waitFor();
  await way(user);
  assert.ok(user.clicks <= clicks, `${user.clicks} clicks, ${clicks} are allowed`);
}
