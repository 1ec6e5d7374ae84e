// States that a node alone does not come into: the pages on answers of their mock.
import assert from 'node:assert/strict';
import { serve } from '../../../../node/console/web/mock/server.js';

const STATES = {
  'a broker that is down is marked, and the rest works': [
    'down',
    async (user) => {
      await user.opens('/');
      await user.sees('Broker 2 is down. Everything is still served.');
      assert.equal(await user.page.locator('.bad').filter({ hasText: 'Down' }).count(), 1);
      await user.click('Topics');
      await user.sees('10,412 topics');
    },
  ],

  'of 10,000 topics only those in sight are drawn': [
    'ok',
    async (user) => {
      await user.opens('/topics');
      await user.sees('clickstream');
      await user.page.evaluate(() => scrollTo(0, document.documentElement.scrollHeight));
      await user.sees('tenant-10402.events');
      const rows = await user.page.locator('tbody tr').count();
      assert.ok(rows < 100, `${rows} rows are drawn`);
    },
  ],

  'a console that is read-only says so at the button': [
    'readonly',
    async (user) => {
      await user.opens('/topics/flights/settings?do=delete');
      await user.sees('This console is read-only.');
      assert.ok(await user.find(/^Delete topic in/).isDisabled());
    },
  ],

  'a group with members is moved once they have left': [
    'ok',
    async (user) => {
      await user.opens('/groups?g=delay-alerts&do=reset');
      await user.sees('3 members are connected');
      assert.ok(await user.find(/^Reset offsets in/).isDisabled());
      await user.click(/^Reset offsets in/);
      await user.sees('Done.');
    },
  ],

  'a password opens the page that was asked for': [
    'password',
    async (user) => {
      await user.opens('/groups');
      await user.page.getByLabel('User').fill('alice');
      await user.page.getByLabel('Password').fill('wrong');
      await user.presses('Enter');
      await user.sees('Wrong name or password');
      await user.page.getByLabel('Password').fill('secret');
      await user.presses('Enter');
      await user.sees('delay-alerts');
    },
  ],

  'figures that are old say so, until the node is back': [
    'ok',
    async (user, mock) => {
      await user.page.clock.install();
      await user.opens('/');
      await user.sees('Everything is served.');
      mock.close();
      await user.page.clock.runFor(15_000);
      await user.sees(/^No response for 1\d s/);
      const again = await serve('ok', Number(new URL(mock.url).port));
      await user.page.clock.runFor(5_000);
      await user.page.locator('.note').waitFor({ state: 'detached' });
      again.close();
    },
  ],
};

export const states = Object.fromEntries(
  Object.entries(STATES).map(([name, [state, check]]) => [
    name,
    async (user) => {
      const mock = await serve(state, 0);
      const base = user.base;
      user.base = mock.url;
      await user.sits({});
      try {
        await check(user, mock);
      } finally {
        user.base = base;
        await user.sits({});
        mock.close();
      }
    },
  ]),
);
