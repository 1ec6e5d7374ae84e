// What holds on every page: users' text stays text, everybody can read it, and it fits a phone.
import assert from 'node:assert/strict';

export const PAGES = [
  '/',
  '/topics',
  '/topics/flights/messages',
  '/topics/flights/messages?q=hostile',
  '/topics/flights/keys',
  '/topics/flights/groups',
  '/topics/flights/settings',
  '/topics/flights/changes',
  '/groups',
  '/groups?g=delay-alerts',
  '/brokers',
  '/links',
  '/brokers?settings=default&q=retention',
  '/access',
  '/changes',
];

export async function shown(user, path) {
  await user.opens(path);
  await user.page.locator('h1').waitFor();
  await user.page.waitForFunction(() => !document.querySelector('.loading'));
}

export async function canBeReadByAll(user) {
  for (const path of PAGES) {
    await shown(user, path);
    await user.checksAccess();
  }
}

export async function comesBack(user) {
  await user.opens('/changes');
  await user.sees('Created topic flights');
  await user.click('Brokers');
  await user.sees('Controllers');
  await user.click('Changes');
  await user.sees('Created topic flights');
}

export async function hasContrastInTheDark(user) {
  await user.sits({ colorScheme: 'dark' });
  for (const path of PAGES) {
    await shown(user, path);
    await user.checksAccess(['color-contrast']);
  }
}

export async function fitsAPhone(user) {
  await user.sits({ viewport: { width: 390, height: 844 } });
  for (const path of PAGES) {
    await shown(user, path);
    const wide = await user.page.evaluate(() => document.documentElement.scrollWidth);
    assert.ok(wide <= 390, `${path} is ${wide} px wide`);
  }
  await user.sits({});
}

/** @param hostile group ids and the like, as they came from a client */
export async function keepsTextAsText(user, hostile) {
  for (const path of [...PAGES, `/groups?g=${encodeURIComponent(hostile)}`, `/topics/${encodeURIComponent(hostile)}/keys`]) {
    await shown(user, path);
    const made = await user.page.locator('img, iframe, script:not([src="/console.js"]), [onerror], base').count();
    assert.equal(made, 0, `elements from users' text on ${path}`);
  }
  await user.opens('/topics/flights/messages?q=hostile');
  await user.sees('<img src=x onerror=alert(1)>');
  await user.opens(`/groups?g=${encodeURIComponent(hostile)}`);
  await user.sees(hostile.slice(0, 20));
}
