/** All topics: which is busy, large, growing, or read by a slow group. The node filters and sorts. */
import { CreateTopic } from './create-topic';
import { Behind, KEEPS_UP_MS } from './group-table';
import { Say, Units } from '../parts/marks';
import { LongBody, Row, useSight } from '../parts/rows';
import { Answer, Listing } from '../parts/states';
import { go, to, toTopic, usePlace, withQuery } from '../route';
import type { TopicRow, Topics as Found } from '../server/answers';
import { usePolled } from '../server/query';
import { bytes, count, digits, many } from '../words/numbers';
import { plain } from '../words/plain';

const PAGE = 200;
const ROW_PX = 31;

const ONLY = [
  ['', 'All'],
  ['trouble', 'In trouble'],
  ['internal', 'Internal'],
] as const;

const SORTS = ['name', 'count', 'rate', 'size', 'growth', 'lag'];

export function Topics() {
  const { query } = usePlace();
  const by = SORTS.includes(query.get('by') ?? '') ? query.get('by')! : 'name';
  const desc = query.has('desc') ? query.get('desc') === '1' : by !== 'name';
  const question = { q: query.get('q'), by, desc: desc ? 1 : null, only: query.get('only') };
  const first = usePolled<Found>(to('topics', question), { keepPrevious: true });
  return (
    <>
      <h1>{first.data?.total ? many(first.data.total, 'topic') : 'Topics'}</h1>
      <div class="line">
        <input
          type="search"
          class="filter"
          value={question.q ?? ''}
          placeholder="Part of a name"
          aria-label="Filter topics"
          spellcheck={false}
          onInput={(event) => go(withQuery({ q: event.currentTarget.value }), true)}
        />
        {ONLY.map(([only, title]) => (
          <a
            key={only}
            class="chip"
            href={withQuery({ only })}
            aria-current={(question.only ?? '') === only ? 'true' : undefined}
          >
            {title}
          </a>
        ))}
        <a class="button right" href={withQuery({ do: 'create' })}>
          Create topic…
        </a>
      </div>
      <Answer of={first}>
        {(found) => (
          <Listing coverage={found.coverage} count={found.matching} none="There is no topic yet. A new one appears here.">
            <TopicTable found={found} question={question} by={by} desc={desc} />
          </Listing>
        )}
      </Answer>
      {query.get('do') === 'create' && <CreateTopic />}
    </>
  );
}

const COLUMNS = [
  ['name', 'Topic', ''],
  ['count', 'Records', 'n wide-only'],
  [null, 'Records/s', 'n wide-only'],
  ['rate', 'Written/s', 'n'],
  ['size', 'Size', 'n'],
  ['growth', 'Growth/day', 'n wide-only'],
  [null, 'Partitions', 'n wide-only'],
  ['lag', 'Slowest group', 'wide-only'],
] as const;

interface Shown {
  found: Found;
  question: Record<string, string | number | null>;
  by: string;
  desc: boolean;
}

function TopicTable({ found, question, by, desc }: Shown) {
  const sight = useSight(found.matching, ROW_PX);
  const rows = useRows(found, question, sight.from, sight.to);
  return (
    <table class="long topics">
      <thead>
        <tr>
          {COLUMNS.map(([sort, title, style]) => (
            <th key={title} class={style} aria-sort={sort === by ? (desc ? 'descending' : 'ascending') : undefined}>
              {sort ? (
                <a href={withQuery({ by: sort, desc: sort === by ? (desc ? '0' : '1') : null })}>
                  {sort === by && (desc ? '↓ ' : '↑ ')}
                  {title}
                </a>
              ) : (
                title
              )}
              {['Written/s', 'Size', 'Growth/day'].includes(title) && <span class="unit" />}
            </th>
          ))}
        </tr>
      </thead>
      <LongBody
        sight={sight}
        count={found.matching}
        row={(i) => <TopicLine key={rows(i)?.name ?? i} topic={rows(i)} />}
      />
    </table>
  );
}

/** Rows of any place in the list: the node gives 200 an answer, and those in sight stay fresh. */
function useRows(first: Found, question: Shown['question'], from: number, end: number): (i: number) => TopicRow | undefined {
  const page = (i: number) => Math.floor(i / PAGE);
  const ask = (n: number) => (n > 0 ? to('topics', { ...question, after: n * PAGE }) : null);
  const a = page(from);
  const b = page(Math.max(0, end - 1));
  const [upper, lower] = [usePolled<Found>(ask(a)), usePolled<Found>(b === a ? null : ask(b))];
  return (i) => (i < PAGE ? first : page(i) === a ? upper.data : lower.data)?.rows[i % PAGE];
}

function TopicLine({ topic }: { topic: TopicRow | undefined }) {
  if (!topic)
    return (
      <tr>
        <td colSpan={COLUMNS.length} class="soft">
          …
        </td>
      </tr>
    );
  const size = (n: number | undefined) => <Units of={n === undefined ? undefined : bytes(n)} />;
  return (
    <Row>
      <td class="name-cell">
        <a href={toTopic(topic.name)}>{plain(topic.name)}</a> {topic.linkRole && <span class="chip">{topic.linkRole}</span>}
        {topic.notInSync ? <Say level="warn">{topic.notInSync} not in sync</Say> : null}
      </td>
      <td class="n wide-only">{topic.count === undefined ? 'unknown' : digits(topic.count)}</td>
      <td class="n wide-only">{count(topic.records)}</td>
      <td class="n">{size(topic.in)}</td>
      <td class="n">{size(topic.bytes)}</td>
      <td class="n wide-only">{size(topic.bytesPerDay)}</td>
      <td class="n wide-only">{digits(topic.partitions)}</td>
      <td class="wide-only">
        <Slowest topic={topic} />
      </td>
    </Row>
  );
}

function Slowest({ topic }: { topic: TopicRow }) {
  const group = topic.slowest;
  if (!group) return <span class="soft">–</span>;
  if ((group.behindMs ?? Infinity) < KEEPS_UP_MS && !group.reason && group.complete !== false)
    return <span class="soft">{plain(group.id)} keeps up</span>;
  return (
    <>
      <Behind group={group} /> <span class="soft">{plain(group.id)}</span>
    </>
  );
}
