// node console.js BASE HOSTILE [PART OF A NAME]: one line of JSON a check, {"name", "failure"?}.
import { answer, questions } from './questions.js';
import { canBeReadByAll, comesBack, fitsAPhone, hasContrastInTheDark, keepsTextAsText } from './pages.js';
import { records } from './records.js';
import { states } from './states.js';
import { User } from './user.js';

const [base, hostile, part = ''] = process.argv.slice(2);
const user = await User.at(base);

const checks = {
  ...Object.fromEntries(Object.entries(questions).map(([name, question]) => [name, () => answer(user, question)])),
  ...Object.fromEntries(Object.entries(states).map(([name, state]) => [name, () => state(user)])),
  ...Object.fromEntries(Object.entries(records).map(([name, check]) => [name, () => check(user)])),
  'a page whose answer is the same shows again': () => comesBack(user),
  'everybody can read each page': () => canBeReadByAll(user),
  'text of users stays text': () => keepsTextAsText(user, hostile),
  'each page fits a phone': () => fitsAPhone(user),
  'contrasts hold in the dark': () => hasContrastInTheDark(user),
};

await user.goesThrough(Object.entries(checks).filter(([name]) => name.includes(part)));
