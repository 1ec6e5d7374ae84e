// States that are costly to reach on a node. The browser changes one field of a real response.
import assert from 'node:assert/strict';

/** Runs a check while `change` edits every response of one call. */
const patched = (call, change, check) => async (user) => {
  await user.page.route(`**/api/${call}`, async (route) => {
    const response = await route.fetch({ headers: { ...route.request().headers(), 'if-none-match': '' } });
    await route.fulfill({ response, json: change(await response.json()) });
  });
  try {
    await check(user);
  } finally {
    await user.page.unrouteAll({ behavior: 'ignoreErrors' });
  }
};

export const states = {
  'a broker that is down is marked': patched(
    'brokers',
    (body) => ({ ...body, rows: [...body.rows, { id: 7, host: 'lost', state: 'down' }] }),
    async (user) => {
      await user.opens('/brokers');
      await user.sees('Broker 7 is down.');
      assert.equal(await user.page.locator('.bad').filter({ hasText: 'Down' }).count(), 1);
    },
  ),

  'controllers without a majority are still listed': patched(
    'brokers',
    (body) => ({ ...body, quorum: { state: 'no-majority', voters: [{ id: 1 }, { id: 2 }, { id: 3 }] } }),
    async (user) => {
      await user.opens('/brokers');
      await user.sees('No majority.');
      assert.equal(await user.page.locator('.quorum tbody tr').count(), 3);
    },
  ),

  'a console that is read-only says so at the button': patched(
    'session',
    (body) => ({ ...body, readOnly: true }),
    async (user) => {
      await user.opens('/topics/flights/settings?do=delete');
      await user.sees('This console is read-only.');
      assert.ok(await user.find(/^Delete topic in/).isDisabled());
    },
  ),

  ...Object.fromEntries(
    ['cut', 'filtered', 'forbidden', 'failed'].map((state) => [
      `a list that is ${state} is not called empty`,
      patched(
        'trash',
        (body) => ({ ...body, rows: [], total: 0, coverage: { state, reason: 'For this reason.' } }),
        async (user) => {
          await user.opens('/trash');
          await user.sees('For this reason.');
          assert.doesNotMatch(await user.text(), /empty/);
        },
      ),
    ]),
  ),

  'figures that are old say so, until the node is back': async (user) => {
    await user.opens('/brokers');
    await user.sees('Controllers');
    await user.page.context().setOffline(true);
    await user.sees('This data is out of date.').finally(() => user.page.context().setOffline(false));
    await user.page.locator('.note').waitFor({ state: 'detached' });
  },
};
