// Times the pages of a cluster that ConsoleAtScale has filled, from the address bar until all is drawn.
// No build runs it; the console's README.md has the commands.
import { PAGES } from './large-pages.js';
import { User } from './user.js';

/** Runs in the page: resolves with the first frame that has a heading and nothing that still loads. */
function watchFrames() {
  window.drawn = new Promise((resolve) => {
    const look = () =>
      document.querySelector('h1') && !document.querySelector('.loading')
        ? requestAnimationFrame(() => resolve(performance.now()))
        : requestAnimationFrame(look);
    look();
  });
}

const [base, rounds = '20'] = process.argv.slice(2);
const user = await User.at(base);
await user.page.addInitScript(watchFrames);
const times = new Map(PAGES.map((path) => [path, []]));
for (let round = 0; round <= Number(rounds); round++) {
  for (const path of PAGES) {
    await user.opens(path);
    const ms = await user.page.evaluate(() => window.drawn);
    // The first round warms up.
    if (round > 0) times.get(path).push(ms);
  }
}
await user.leaves();
for (const [path, all] of times) {
  all.sort((a, b) => a - b);
  const at = (share) => all[Math.ceil(share * all.length) - 1].toFixed(0).padStart(5);
  console.log(`${path.padEnd(40)} ms: p50 ${at(0.5)}  p95 ${at(0.95)}`);
}
