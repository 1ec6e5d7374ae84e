// node actions.js BASE [SCREENSHOT_DIRECTORY]: presses the management buttons of a node with an authorizer.
import assert from 'node:assert/strict';
import { User } from './user.js';

const [base, screenshots] = process.argv.slice(2);
const user = await User.at(base);
const dialog = user.page.locator('dialog');

const capture = (name) => screenshots && user.page.screenshot({ path: `${screenshots}/${name}.png` });

/** Opens a dialog, fills its fields, checks the displayed command, and applies the change. */
async function apply(button, fields, command, risk) {
  await user.click(button);
  for (const [label, value] of Object.entries(fields)) await dialog.getByLabel(label).first().fill(value);
  await user.sees(`millrace ${command}`);
  await capture(command.split(' ', 2).join('-'));
  if (risk) {
    assert.ok(await dialog.locator('button.go').isDisabled());
    await dialog.getByLabel(`I accept: ${risk}`).check();
  }
  await dialog.locator('button.go').click();
  await dialog.getByRole('button', { name: 'Close' }).click();
}

const passwords = (password) => ({ 'New password': password, 'Repeat password': password });

const checks = {
  'the topic list counts records': async () => {
    await user.opens('/topics?by=count');
    await user.page.getByLabel('User').fill('root');
    await user.page.getByLabel('Password').fill('secret');
    await user.presses('Enter');
    await user.sees('1,234', 'tbody tr:first-child');
    await capture('topics');
  },

  'a topic is emptied, and its group reports expired records': async () => {
    await user.opens('/topics/orders/settings');
    await apply('Empty topic…', { 'To confirm': 'orders' }, 'topic trim orders', 'loses-records');
    await user.opens('/groups?g=billing');
    await user.sees(/1,134 records .*deleted/);
    await capture('group');
  },

  'a group is deleted': async () => {
    await apply('Delete group…', { 'To confirm': 'billing' }, 'group delete billing', 'loses-offsets');
    assert.equal(user.page.url(), `${base}/groups`);
    await user.opens('/groups?g=billing');
    await user.sees('This group does not exist');
  },

  'a broker setting is changed': async () => {
    await user.opens('/brokers');
    await user.click(/^Settings$/);
    await user.page.getByLabel('Filter settings').fill('retention');
    await apply('log.retention.ms', { Value: '2592000000' }, 'config set broker');
    await user.sees('this broker', 'tbody tr:first-child');
    await capture('broker');
  },

  'a user, an ACL and a quota are added and edited': async () => {
    await user.opens('/access?user=alice&name=orders');
    await user.sees('No ACL allows it.');
    await apply('Add user…', { 'User name': 'alice', ...passwords('one') }, 'user add alice');
    await apply('Change password of alice', passwords('two'), 'user password alice');
    await apply('Add ACL…', { Principal: 'alice', 'Resource name': 'orders' }, 'acl allow User:alice read topic orders');
    await apply('Add quota…', { 'User name': 'alice', Limit: '1MB' }, 'quota set user alice producer_byte_rate=1000000');
    await apply('Edit quota', { Limit: '2MB' }, 'quota set user alice producer_byte_rate=2000000');
    await user.sees('Deciding ACL: allow User:alice read on topic orders.');
    await user.sees('2,000,000');
    await user.checksAccess();
    await capture('access');
  },

  'a user, an ACL and a quota are deleted': async () => {
    await apply('Delete user alice', { 'To confirm': 'alice' }, 'user remove alice');
    await apply('Delete allow User:alice', {}, 'acl remove User:alice');
    await apply('Delete quota', {}, 'quota delete user alice');
    await user.sees('No quotas.');
    assert.doesNotMatch(await user.text(), /alice/);
  },
};

await user.goesThrough(Object.entries(checks));
