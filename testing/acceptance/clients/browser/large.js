// node large.js BASE: the console of a node with 10,000 topics and 1,000 groups. scale.js has the timings.
import assert from 'node:assert/strict';
import { PAGES } from './large-pages.js';
import { shown } from './pages.js';
import { finds } from './questions.js';
import { User } from './user.js';

/** A page is quick because neither grows with the cluster. */
const MOST_ELEMENTS = 3_000;
const MOST_ANSWER_BYTES = 256 << 10;

const user = await User.at(process.argv[2]);

async function staysSmall(path) {
  const answers = [];
  const note = (answer) => new URL(answer.url()).pathname.startsWith('/api/') && answers.push(answer);
  await user.page.goto('about:blank');
  user.page.on('response', note);
  try {
    await shown(user, path);
  } finally {
    user.page.off('response', note);
  }
  for (const answer of answers) {
    assert.ok(answer.status() < 400, `${answer.url()} is answered with ${answer.status()}`);
    const bytes = Number(answer.headers()['content-length'] ?? 0);
    assert.ok(bytes <= MOST_ANSWER_BYTES, `${answer.url()} has ${bytes} bytes`);
  }
  const elements = await user.page.locator('body *').count();
  assert.ok(elements <= MOST_ELEMENTS, `${elements} elements are drawn`);
}

async function scrollsTo(name) {
  await user.page.locator('tbody tr').first().waitFor();
  await user.page.evaluate(() => scrollTo(0, document.documentElement.scrollHeight));
  await user.sees(name);
}

const checks = {
  ...Object.fromEntries(PAGES.map((path) => [`${path} stays small`, () => staysSmall(path)])),

  'the last topic is reached by scrolling': async () => {
    await user.opens('/topics');
    // With `load` and the topic of offsets.
    await user.sees('10,002 topics');
    await scrollsTo('topic-09999');
  },

  'the last group is reached by scrolling': async () => {
    await user.opens('/groups');
    await user.sees(/1,000 groups/);
    await scrollsTo('group-0999');
  },

  'a topic is found by a part of its name, with its record': async () => {
    await shown(user, '/');
    await finds(user, '00777', /^topic-00777\s*topic$/);
    await user.sees('key-777');
  },
};

await user.goesThrough(Object.entries(checks));
