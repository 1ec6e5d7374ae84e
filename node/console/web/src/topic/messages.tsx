/** The Messages tab: the controls of the view, and its actions. */
import { useState } from 'preact/hooks';
import { Export } from './export';
import { SearchResults } from './search-results';
import { SendBack, SendDialog } from './send';
import { SinceField } from './since';
import { TailResults } from './tail-results';
import { useView } from './view';
import { useOutcomes } from '../parts/outcome';
import { go, usePlace, withQuery } from '../route';
import type { Topic } from '../server/answers';
import { nodeNow } from '../session';

/** For dead letters without headers, which the node cannot recognize. */
const DEAD_LETTER_NAME = /dlq|dlt|dead[-_.]?letter/i;

export function Messages({ topic, details }: { topic: string; details: Topic | undefined }) {
  const { query } = usePlace();
  const [refreshes, setRefreshes] = useState(0);
  const view = useView(topic, query, refreshes + useOutcomes().changes);
  const tail = query.has('follow');
  const live = query.get('follow') === '1';
  const change = (parameters: Record<string, string | null>) => go(withQuery({ ...parameters, start: null, at: null }), true);
  return (
    <>
      <div class="line">
        <input
          type="search"
          class="ask"
          value={view.q ?? ''}
          placeholder="text   key:DFW   delay > 60   a OR b   /regex/   p:1 o:5396"
          aria-label="Search all partitions"
          spellcheck={false}
          onInput={(event) => change({ q: event.currentTarget.value })}
        />
        {!tail && (
          <>
            <SinceField since={query.get('since')} now={nodeNow()} choose={(since) => change({ since })} />
            <select aria-label="Order" value={view.order ?? ''} onChange={(event) => change({ order: event.currentTarget.value })}>
              <option value="">Newest first</option>
              <option value="oldest">Oldest first</option>
            </select>
          </>
        )}
        <button aria-pressed={live} title={live ? 'Pause' : undefined} onClick={() => change({ follow: live ? 'paused' : '1' })}>
          Follow live
        </button>
        {!tail && <Export key={JSON.stringify(view)} view={view} />}
        <a class="button" href={withQuery({ do: 'send', at: null })}>
          Send…
        </a>
        {(details?.deadLetters || DEAD_LETTER_NAME.test(topic)) && !tail && (
          <a class="button" href={withQuery({ do: 'send-back' })}>
            Send back…
          </a>
        )}
      </div>
      {tail ? (
        <TailResults topic={topic} q={view.q} paused={!live} />
      ) : (
        <SearchResults view={view} partitions={details?.partitions} refresh={() => setRefreshes((n) => n + 1)} />
      )}
      {query.get('do') === 'send' && <SendDialog topic={topic} at={query.get('at')} />}
      {query.get('do') === 'send-back' && !tail && <SendBack view={view} />}
    </>
  );
}
