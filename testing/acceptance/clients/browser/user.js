// Somebody at a browser: clicks are counted, and what must never happen is noted.
import assert from 'node:assert/strict';
import { chromium } from 'playwright-core';
import axe from 'axe-core';

const PATIENCE_MS = 30_000;

export class User {
  clicks = 0;
  /** Errors of the page, requests to another host, dialogs that a script has opened. */
  harm = [];

  static async at(base, options = {}) {
    const browser = await chromium.launch({ executablePath: '/usr/bin/chromium', args: ['--no-sandbox', '--disable-gpu'] });
    const user = new User();
    user.browser = browser;
    user.base = base;
    await user.sits(options);
    return user;
  }

  /** Takes another device: a size, a theme. */
  async sits(options) {
    await this.page?.context().close();
    const context = await this.browser.newContext({
      viewport: { width: 1440, height: 900 },
      reducedMotion: 'reduce',
      ...options,
    });
    this.page = await context.newPage();
    this.page.setDefaultTimeout(PATIENCE_MS);
    const host = new URL(this.base).host;
    this.page.on('request', (request) => {
      const url = new URL(request.url());
      if (url.protocol.startsWith('http') && url.host !== host) this.harm.push(`a request to ${url.host}`);
    });
    this.page.on('pageerror', (error) => this.harm.push(`an error: ${error.stack}`));
    this.page.on(
      'console',
      (message) =>
        message.type() === 'error' &&
        !/^Failed to load resource/.test(message.text()) &&
        this.harm.push(`the console says: ${message.text()}`),
    );
    this.page.on('dialog', (dialog) => {
      this.harm.push(`a dialog: ${dialog.message()}`);
      void dialog.dismiss();
    });
  }

  async opens(path) {
    this.clicks = 0;
    await this.page.goto(this.base + path);
  }

  /** Clicks a link, button or row by its name. */
  async click(what) {
    this.clicks++;
    await this.find(what).click();
  }

  find(what) {
    if (typeof what !== 'string' && !(what instanceof RegExp)) return what;
    const named = { name: what };
    return this.page
      .getByRole('link', named)
      .or(this.page.getByRole('button', named))
      .or(this.page.getByRole('radio', named))
      .first();
  }

  async presses(...keys) {
    for (const key of keys) await this.page.keyboard.press(key);
  }

  async types(text) {
    await this.page.keyboard.type(text);
  }

  /** Waits until this text can be seen. */
  async sees(text, within = 'main, dialog[open]', timeout = 30_000) {
    await this.page.locator(within).getByText(text).first().waitFor({ timeout });
  }

  async text() {
    return (await this.page.locator('main').innerText()).replace(/\s+/g, ' ');
  }

  /** What axe-core calls serious or critical, contrasts among it. */
  async checksAccess(rules) {
    await this.page.evaluate(axe.source);
    const { violations } = await this.page.evaluate(
      (only) => window.axe.run(document, { resultTypes: ['violations'], ...(only && { runOnly: only }) }),
      rules,
    );
    const serious = violations
      .filter((violation) => ['serious', 'critical'].includes(violation.impact))
      .map((violation) => `${violation.id}: ${violation.nodes.map((node) => node.html.slice(0, 160)).join(' | ')}`);
    assert.deepEqual(serious, [], `axe-core on ${this.page.url()}`);
  }

  /** Prints one line of JSON for each pair of a name and a check, and leaves. */
  async goesThrough(checks) {
    for (const [name, check] of checks) {
      let failure;
      try {
        await check();
        if (this.harm.length) failure = this.harm.join('\n');
      } catch (error) {
        const seen = await this.text().catch(() => '');
        failure = `${error.stack}\n${this.page.url()} shows: ${seen.slice(0, 1500)}\n${this.harm.join('\n')}`;
      }
      this.harm = [];
      console.log(JSON.stringify({ name, failure }));
    }
    await this.leaves();
  }

  async leaves() {
    await this.browser.close();
  }
}
