// The Messages tab: search, order and the record editor.
import assert from 'node:assert/strict';

export const records = {
  'a search with OR and spaces, oldest first': async (user) => {
    await user.opens('/topics/flights/messages');
    await user.page.getByLabel('Order').selectOption('oldest');
    await user.page.getByLabel('Search all partitions').fill('p:1 o:1,200 OR p:1 o:7 distance > 0');
    await user.sees(/^2 found/);
    assert.deepEqual(await user.page.locator('.records tbody td:nth-child(3)').allInnerTexts(), ['7', '1,200']);
  },

  'a text value among JSON values is shown': async (user) => {
    await user.opens('/topics/flights/messages?q=hostile+OR+p:1+o:0-9');
    await user.sees('delay', '.records thead');
    await user.sees(/^hostile/, '.records tbody');
  },

  'one header is edited and the record resent': async (user) => {
    await user.opens('/topics/retries/messages?at=0.0&do=send');
    await user.page.getByRole('group', { name: 'Header 1' }).getByLabel('Header value').fill('edited');
    await user.sees(/"edited"/, 'dialog .command');
    await user.checksAccess();
    await user.click(/^Send 1 record in/);
    await user.sees('Written to partition 0 at offset 1');
  },
};
