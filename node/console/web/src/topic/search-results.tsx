/** The progress of a search, its records, and what it has not covered. */
import { useEffect, useRef } from 'preact/hooks';
import { Records } from './records';
import { useSearch, type Search } from './search';
import { isFiltered, type View } from './view';
import { COMPLETE } from '../parts/states';
import { withQuery } from '../route';
import type { Coverage, End, TopicPartition } from '../server/answers';
import { count, many } from '../words/numbers';
import { clock, moment, zone } from '../words/time';

interface SearchResultsProps {
  view: View;
  partitions: TopicPartition[] | undefined;
  refresh: () => void;
}

export function SearchResults({ view, partitions, refresh }: SearchResultsProps) {
  const search = useSearch(view);
  const { rows, progress, running, end, error } = search;
  useRefreshWhenFilled(!view.q && end !== undefined && rows.length === 0, partitions, refresh);
  const share = view.q && progress?.total ? progress.searched / progress.total : 0;
  return (
    <>
      <div class="progress" aria-hidden="true">
        <i style={{ width: `${Math.min(100, share * 100)}%` }} />
      </div>
      <p class="soft count" role="status">
        {error ? null : view.q ? (
          <>
            {progress ? `${count(rows.length)} found, ${count(progress.searched)} of ${count(progress.total)} records searched` : 'Searching'}
            {running ? ' … ' : '. '}
          </>
        ) : (
          `${view.order ? 'Oldest' : 'Newest'} first, all partitions. `
        )}
        <Bounds view={view} />
        {view.at && (
          <>
            <a href={withQuery({ start: null })}>Show all</a>.{' '}
          </>
        )}
        As of {clock(search.readAt)}.{' '}
        <button class="text" onClick={running && view.q ? search.stop : refresh}>
          {running && view.q ? 'Stop' : 'Refresh'}
        </button>
      </p>
      <Records
        topic={view.topic}
        rows={rows}
        coverage={coverage(search)}
        error={error}
        none={end && <Nothing view={view} partitions={partitions} />}
      >
        {end?.cursor && !running && (
          <p>
            <button onClick={search.more}>{end.reason === 'key' ? 'Search the other partitions' : 'Load more'}</button>
          </p>
        )}
      </Records>
    </>
  );
}

export function Bounds({ view: { from, at, order } }: { view: View }) {
  return (
    <>
      {from !== null && `Since ${moment(from)} ${zone()}. `}
      {at && `Starting at partition ${at.replace('.', ', offset ')}, then ${order ? 'newer' : 'older'} records. `}
    </>
  );
}

/** Reloads an empty list when the topic's end offsets move. */
function useRefreshWhenFilled(empty: boolean, partitions: TopicPartition[] | undefined, refresh: () => void): void {
  const ends = partitions?.reduce((sum, partition) => sum + Number(partition.end ?? 0), 0) ?? 0;
  const checked = useRef(0);
  useEffect(() => {
    if (!empty || ends === checked.current) return;
    checked.current = ends;
    refresh();
  }, [empty, ends]);
}

const ENDS: Record<End['reason'], string | null> = {
  end: null,
  limit: 'More records may follow.',
  key: 'Only the partition of the Java client’s default partitioner was searched.',
  time: 'The search paused after one minute.',
  unavailable: 'Partitions without a leader were not searched.',
  replaced: 'Stopped, because you started a search in another tab.',
};

function coverage({ running, end }: Search): Coverage {
  if (!end) return running ? COMPLETE : { state: 'cut', reason: 'You stopped the search.' };
  const reasons = [
    ENDS[end.reason],
    end.unreadable && `At least ${many(end.unreadable, 'batch', 'batches')} could not be read.`,
    end.truncated && `Only the start of at least ${many(end.truncated, 'large record')} was searched. An export searches up to 32 MiB of each.`,
  ].filter(Boolean);
  if (!reasons.length) return COMPLETE;
  return { state: end.unreadable || end.reason === 'unavailable' ? 'failed' : 'cut', reason: reasons.join(' ') };
}

function Nothing({ view, partitions }: Omit<SearchResultsProps, 'refresh'>) {
  if (isFiltered(view))
    return (
      <>
        No records match. <a href={withQuery({ since: null, q: null, start: null })}>Clear the filters</a>
      </>
    );
  return (
    <>
      {partitions?.some(({ start, end }) => start !== end) ? 'No committed records were found.' : 'This topic is empty.'}{' '}
      <a href={withQuery({ do: 'send' })}>Send a record</a>, or start a producer.
    </>
  );
}
