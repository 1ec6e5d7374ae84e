// Takes the README's picture of the console, from a temporary node with the acceptance tests' flights.
// Usage: npm run screenshot [-- PORT]
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { User } from './user.js';

const root = execFileSync('git', ['rev-parse', '--show-toplevel'], { cwd: import.meta.dirname, encoding: 'utf8' }).trim();
const launcher = join(root, 'millrace');
const flights = join(import.meta.dirname, '../../src/test/resources/flights-20k.json');
const [port = '29092'] = process.argv.slice(2);

function millrace(...args) {
  execFileSync(launcher, [...args, '-b', `127.0.0.1:${port}`], { stdio: 'inherit' });
}

async function consoleLink(node) {
  for await (const line of createInterface(node.stdout)) {
    if (line.startsWith('Console: ')) return new URL(line.slice('Console: '.length));
  }
  throw new Error('The node did not start');
}

async function takeScreenshot(link) {
  const user = await User.at(link.origin, { viewport: { width: 1360, height: 700 }, timezoneId: 'UTC' });
  try {
    await user.opens(`/${link.hash}`);
    await user.page.getByRole('link', { name: 'Trash' }).waitFor();
    await user.opens(`/topics/flights/messages?q=${encodeURIComponent('(origin=DFW OR origin=LAX) delay > 60')}`);
    await user.sees('20,000 of 20,000 records searched');
    await user.click(user.page.locator('.records tbody tr').nth(2).locator('a').first());
    await user.sees('Records with this key');
    await user.page.screenshot({ path: join(root, 'docs/images/console.png') });
  } finally {
    await user.leaves();
  }
}

const directory = mkdtempSync(join(tmpdir(), 'millrace-screenshot-'));
const node = spawn(launcher, ['dev', '--dir', directory, '--port', port], { stdio: ['ignore', 'pipe', 'inherit'] });
const exited = once(node, 'exit');
try {
  const link = await consoleLink(node);
  millrace('topic', 'create', 'flights', '--partitions', '6');
  millrace('produce', 'flights', '-f', flights, '--key-field', 'origin');
  await takeScreenshot(link);
} finally {
  node.kill();
  await exited;
  rmSync(directory, { recursive: true });
}
