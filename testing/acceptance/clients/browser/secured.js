// node secured.js BASE PROVIDER: the console of three secured nodes. Node 1 serves it, and all records go to the others.
import assert from 'node:assert/strict';
import { User } from './user.js';

const [base, provider] = process.argv.slice(2);
// The certificates are of the test's own authority.
const user = await User.at(base, { ignoreHTTPSErrors: true });

/** Waits until the open page gets such an answer. */
const answered = (call, holds) =>
  user.page.waitForResponse(
    async (answer) => new URL(answer.url()).pathname === `/api/${call}` && answer.json().then(holds, () => false),
  );

const checks = {
  'OpenID leads back to the page that was asked for': async () => {
    await user.opens('/topics?q=ord');
    await user.click('Sign in with OpenID');
    await user.sees('Signed in as alice', 'footer');
    await user.sees('orders');
    assert.equal(user.page.url(), `${base}/topics?q=ord`);
    assert.deepEqual(user.harm.splice(0), [`a request to ${new URL(provider).host}`]);
  },

  'the overview has the traffic of other brokers': async () => {
    await user.opens('/');
    await answered('overview', ({ brokers: [, second], flow }) => second.in > 0 && second.out > 0 && flow.out.at(-1) > 0);
    await answered('overview', ({ load }) => load.records > 0 && load.produceP99Ms > 0 && load.errors >= 0);
    await user.sees('Produce latency');
  },

  'a topic on other brokers has rates and offsets': async () => {
    await user.opens('/topics/orders/keys');
    await answered('topic', ({ rate, partitions: [first] }) => rate > 0 && Number(first.end) > 0 && first.bytesIn > 0);
  },

  'a record on another broker is found': async () => {
    await user.opens('/topics/orders/messages?q=key:first');
    await user.sees('poison');
  },

  'changes through each node are there once': async () => {
    await user.opens('/changes');
    for (const id of [1, 2, 3]) {
      const change = new RegExp(`log.retention.ms.* of broker ${id}`);
      await user.sees(change);
      assert.equal(await user.page.getByText(change).count(), 1);
    }
  },

  'a consumer that is behind at another broker has a time lag': async () => {
    await user.opens('/groups?g=billing');
    await user.sees(/^1\d min$/, '.offsets');
    await user.sees('consumer-billing', '.members');
  },

  'nothing of a user outlives the sign-out, in any tab': async () => {
    const other = await user.page.context().newPage();
    await other.goto(`${base}/topics/orders/messages?q=key:first`);
    await other.getByText('poison').waitFor();
    await user.opens('/changes');
    await user.sees('log.retention.ms');
    await user.click('Topics');
    await user.click('orders');
    await user.click(user.page.locator('.records tr.row').first());
    await user.sees('CreateTime');

    await user.page.route('**/api/**', (route) => route.abort());
    await user.click('Sign out');
    await user.sees('This node is not responding.');
    assert.doesNotMatch(await user.page.content(), /orders/);
    await other.getByRole('button', { name: 'Sign in with OpenID' }).waitFor();
    await other.close();
    await user.page.unrouteAll();

    // From now on the node responds only to the sign-in, so that any row would come from the page's memory.
    await user.page.route(/\/api\/(?!session)/, () => {});
    await user.click('Use a password');
    await user.page.getByLabel('User').fill('bob');
    for (const password of ['wrong', 'of-bob']) {
      await user.page.getByLabel('Password').fill(password);
      await user.presses('Enter');
      await (password === 'wrong' ? user.page.getByRole('alert').waitFor() : user.sees('Signed in as bob', 'footer'));
    }
    for (const page of ['Topics', 'Changes']) {
      await user.click(page);
      await user.page.getByRole('heading', { name: page }).waitFor();
      assert.doesNotMatch(await user.page.content(), /orders|log\.retention/);
    }
    await user.page.unrouteAll({ behavior: 'ignoreErrors' });
  },

  'a user with a password sees what the ACLs allow': async () => {
    await user.opens('/changes');
    await user.sees('Not permitted.');
    await user.opens('/topics');
    await user.sees('news');
    assert.doesNotMatch(await user.text(), /orders/);
  },
};

await user.goesThrough(Object.entries(checks));
