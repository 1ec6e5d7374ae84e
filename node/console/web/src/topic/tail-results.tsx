/** The state of a live tail, and its records. */
import { Records } from './records';
import { useTail, type Tail } from './tail';
import { COMPLETE } from '../parts/states';
import { withQuery } from '../route';
import type { Coverage } from '../server/answers';
import { count, many } from '../words/numbers';

export function TailResults({ topic, q, paused }: { topic: string; q: string | null; paused: boolean }) {
  const tail = useTail(topic, q, paused);
  const live = tail.connected && !paused;
  const state = paused ? 'Paused' : live ? 'Live tail' : tail.error || tail.replaced ? 'Interrupted' : 'Connecting';
  return (
    <>
      <div class="progress" />
      <p class="soft count" role="status">
        {state}: {many(tail.count, q ? 'new matching record' : 'new record')}.{' '}
        <a href={withQuery({ follow: null })}>Leave the live tail</a> to export or send back stored records.
      </p>
      <Records topic={topic} rows={tail.rows} coverage={coverage(tail)} error={tail.error} none={live && 'No new records yet.'} />
    </>
  );
}

function coverage({ rows, count: matches, replaced }: Tail): Coverage {
  if (replaced) return { state: 'failed', reason: 'You have too many live tails in other tabs. Pause this one and resume it.' };
  if (matches === rows.length) return COMPLETE;
  const skipped = count(matches - rows.length);
  return { state: 'cut', reason: `Showing ${count(rows.length)} of ${count(matches)}; ${skipped} were skipped. A search finds them.` };
}
