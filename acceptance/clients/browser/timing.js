// node timing.js BASE: how long each page of the cluster of ConsoleAtScale takes from a click until it is drawn.
import { User } from './user.js';

const ROUNDS = 20;

/** Each page, and a text that only the node's answer brings there. */
const PAGES = {
  '/': 'controller',
  '/topics': 'topic-00001',
  '/groups': 'group-0',
  '/topics/topic-00001/messages': 'key-1',
  '/brokers': '127.0.0.1:',
  '/topics/topic-00001/settings': 'retention.ms',
  '/groups?g=group-0001': 'topic-00001',
  '/changes': 'Created topic',
};

async function follow([path, text]) {
  const link = Object.assign(document.createElement('a'), { href: path });
  document.body.append(link);
  const began = performance.now();
  link.click();
  link.remove();
  const main = document.querySelector('main');
  do {
    await new Promise((drawn) => requestAnimationFrame(() => setTimeout(drawn)));
    if (performance.now() - began > 10_000) throw new Error(`${path} shows: ${main.innerText}`);
  } while (main.querySelector('.loading') || !main.textContent.includes(text));
  return performance.now() - began;
}

const user = await User.at(process.argv[2]);
await user.opens('/');
await user.sees('controller');
const times = new Map(Object.keys(PAGES).map((path) => [path, []]));
for (let round = 0; round < ROUNDS; round++) {
  for (const page of Object.entries(PAGES)) times.get(page[0]).push(await user.page.evaluate(follow, page));
}
for (const [path, ms] of times) {
  ms.sort((a, b) => a - b);
  const at = (share) => ms[Math.ceil(share * ROUNDS) - 1].toFixed(0);
  console.log(`${path.padEnd(32)} p50 ${at(0.5)} ms, p95 ${at(0.95)} ms`);
}
await user.leaves();
