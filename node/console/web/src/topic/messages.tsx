/** Records of all partitions: searched, followed, opened, sent again. */
import { useEffect, useRef, useState } from 'preact/hooks';
import { columnsOf } from './columns';
import { Export } from './export';
import { Ended, Nothing, Progress } from './progress';
import { RecordPanel } from './record';
import { RecordTable } from './record-table';
import { useSearch, type Question, type Search } from './search';
import { SendBack, SendDialog } from './send';
import { SinceField, sinceMs } from './since';
import { onKey } from '../keys';
import { go, usePlace, withQuery } from '../route';
import { nodeNow } from '../session';

const DEAD_LETTERS = /\b(dlq|dlt|dead[-_.]?letters?)\b/i;

export function Messages({ topic }: { topic: string }) {
  const { query } = usePlace();
  const at = query.get('at');
  const follow = query.get('follow') === '1';
  const [typing, setTyping] = useState(false);
  // A record that the address names begins the list; one that is opened later does not move it.
  const [start, setStart] = useState(query.get('q') ? null : at);
  const question: Question = {
    topic,
    q: query.get('q'),
    from: sinceMs(query.get('since'), nodeNow()),
    to: null,
    at: start,
    follow,
    order: !follow && query.get('order') === 'oldest' ? 'oldest' : null,
  };
  const search = useSearch(question, typing);
  const field = useRef<HTMLInputElement>(null);
  useKeys(search, at);

  const ask = (q: string) => {
    setTyping(true);
    setStart(null);
    go(withQuery({ q, at: null }), true);
  };
  return (
    <>
      <div class="line">
        <input
          type="search"
          ref={field}
          class="ask"
          value={question.q ?? ''}
          placeholder="text   key:DFW   delay > 60   a OR b   /regex/   p:1 o:5396"
          aria-label="Search all partitions"
          spellcheck={false}
          onInput={(event) => ask(event.currentTarget.value)}
        />
        <SinceField since={query.get('since')} now={nodeNow()} choose={(since) => go(withQuery({ since }), true)} />
        <select
          aria-label="Order"
          value={question.order ?? ''}
          disabled={follow}
          onChange={(event) => {
            setStart(null);
            go(withQuery({ order: event.currentTarget.value || null, at: null }), true);
          }}
        >
          <option value="">Newest first</option>
          <option value="oldest">Oldest first</option>
        </select>
        <button
          aria-pressed={follow}
          onClick={() => {
            setStart(null);
            go(withQuery({ follow: follow ? null : '1', at: null }), true);
          }}
        >
          Follow live
        </button>
        <Export topic={topic} q={question.q} from={question.from} />
        <a class="button" href={withQuery({ do: 'send', at: null })}>
          Send…
        </a>
        {DEAD_LETTERS.test(topic) && (
          <a class="button" href={withQuery({ do: 'send-back' })}>
            Send back…
          </a>
        )}
      </div>
      <Progress search={search} question={question} newest={() => (setStart(null), go(withQuery({ at: null }), true))} />
      <div class={at ? 'split' : undefined}>
        <div class="found">
          {search.rows.length > 0 ? (
            <RecordTable
              rows={search.rows}
              columns={columnsOf(search.rows, roomForFields(at !== null))}
              open={at}
              q={question.q}
            />
          ) : (
            !search.running && !search.error && <Nothing question={question} />
          )}
          {search.end && !search.running && <Ended end={search.end} more={search.more} />}
        </div>
        {at && <RecordPanel key={at} topic={topic} at={at} />}
      </div>
      {query.get('do') === 'send' && <SendDialog topic={topic} at={at} close={() => go(withQuery({ do: null }))} />}
      {query.get('do') === 'send-back' && <SendBack from={topic} q={question.q} close={() => go(withQuery({ do: null }))} />}
    </>
  );
}

/** What time, partition, offset and key leave, and the open record. */
function roomForFields(open: boolean): number {
  if (innerWidth <= 760) return innerWidth - 170;
  return Math.min(innerWidth - 64, 1296) - 340 - (open && innerWidth > 1000 ? 436 : 0);
}

/** With a record open, `j` and `k` open the next ones; `s` sends it again. */
function useKeys(search: Search, at: string | null): void {
  useEffect(() => {
    if (!at) return;
    const step = (by: number) => {
      const i = search.rows.findIndex((row) => `${row.partition}.${row.offset}` === at);
      const next = search.rows[i + by];
      if (next) go(withQuery({ at: `${next.partition}.${next.offset}` }), true);
    };
    const taken = [
      onKey('j', () => step(1)),
      onKey('k', () => step(-1)),
      onKey('s', () => go(withQuery({ do: 'send' }))),
      onKey('Escape', () => go(withQuery({ at: null }))),
    ];
    return () => taken.forEach((back) => back());
  }, [at, search.rows]);
}
