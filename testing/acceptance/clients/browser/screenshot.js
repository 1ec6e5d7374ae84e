// Takes the README's picture of the console, from a temporary node with the acceptance tests' flights.
// Usage: npm run screenshot [-- PORT]
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { DevNode } from './dev-node.ts';
import { User } from './user.js';

const root = execFileSync('git', ['rev-parse', '--show-toplevel'], { cwd: import.meta.dirname, encoding: 'utf8' }).trim();
const flights = join(import.meta.dirname, '../../src/test/resources/flights-20k.json');
const [port = '29092'] = process.argv.slice(2);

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

const node = new DevNode(join(root, 'millrace'), port);
try {
  const link = await node.start();
  node.run(['topic', 'create', 'flights', '--partitions', '6']);
  node.run(['produce', 'flights', '-f', flights, '--key-field', 'origin']);
  await takeScreenshot(link);
} finally {
  await node.remove();
}
