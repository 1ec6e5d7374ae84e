/** How far a search is, why it ended, and what to do where it has found nothing. */
import type { Question, Search } from './search';
import { Say } from '../parts/marks';
import { Empty } from '../parts/states';
import { withQuery } from '../route';
import type { End } from '../server/answers';
import { count, many } from '../words/numbers';
import { plain } from '../words/plain';

export function Progress({ search, question, newest }: { search: Search; question: Question; newest: () => void }) {
  const { progress, running } = search;
  const share = question.q && progress?.total ? progress.searched / progress.total : 0;
  return (
    <>
      <div class="progress" aria-hidden="true">
        <i style={{ width: `${Math.min(100, share * 100)}%` }} />
      </div>
      <p class="soft count" role="status">
        {search.error ? (
          <Say level="bad">{plain(search.error)}</Say>
        ) : question.follow ? (
          `Live tail: ${many(search.rows.length, 'new record')}.`
        ) : question.q ? (
          <>
            {count(search.rows.length)} found
            {progress && `, ${count(progress.searched)} of ${count(progress.total)} records searched`}
            {running && ' …'}
          </>
        ) : question.at ? (
          <>
            Starting at partition {question.at.replace('.', ', offset ')}.{' '}
            <button class="text" onClick={newest}>
              Show all
            </button>
          </>
        ) : (
          `${question.order ? 'Oldest' : 'Newest'} first, all partitions.`
        )}{' '}
        {running && question.q && (
          <button class="text" onClick={search.stop}>
            Stop
          </button>
        )}
      </p>
    </>
  );
}

const ENDS: Partial<Record<End['reason'], string>> = {
  key: 'Only the partition of the Java client’s default partitioner was searched.',
  time: 'The search paused after one minute.',
  unavailable: 'Partitions without a leader were not searched.',
  replaced: 'Stopped, because you started a search in another tab.',
};

export function Ended({ end, more }: { end: End; more: () => void }) {
  return (
    <p class="soft">
      {ENDS[end.reason]} {end.unreadable ? `${many(end.unreadable, 'batch', 'batches')} could not be read. ` : ''}
      {end.truncated ? `Only the start of ${many(end.truncated, 'large record', 'large records')} was searched. An export searches up to 32 MiB of each. ` : ''}
      {end.cursor && <button onClick={more}>{end.reason === 'key' ? 'Search the other partitions' : 'Load more'}</button>}
    </p>
  );
}

export function Nothing({ question }: { question: Question }) {
  if (question.follow) return <Empty>No new records yet.</Empty>;
  if (question.q || question.from)
    return (
      <Empty>
        No records match. <a href={withQuery({ since: null, q: null })}>Clear the filters</a>
      </Empty>
    );
  return (
    <Empty>
      This topic is empty. <a href={withQuery({ do: 'send' })}>Send a record</a>, or start a producer.
    </Empty>
  );
}
