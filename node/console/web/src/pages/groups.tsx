/** All groups, those behind first. */
import { GroupLine } from './group-table';
import { Answer, Listing } from '../parts/states';
import { LongBody, useSight } from '../parts/rows';
import { go, to, usePlace, withQuery } from '../route';
import type { GroupRow, Groups as Found } from '../server/answers';
import { usePolled } from '../server/query';
import { count, many } from '../words/numbers';

export function Groups() {
  const { query } = usePlace();
  const q = query.get('q');
  const only = query.get('only');
  const answer = usePolled<Found>(to('groups', { q, only }), { keepPrevious: true });
  return (
    <>
      <h1>{answer.data && !answer.error ? headline(answer.data) : 'Groups'}</h1>
      <div class="line">
        <input
          type="search"
          class="filter"
          value={q ?? ''}
          placeholder="Filter by name"
          aria-label="Filter groups"
          spellcheck={false}
          onInput={(event) => go(withQuery({ q: event.currentTarget.value }), true)}
        />
        {[
          ['', 'All'],
          ['behind', 'Lagging'],
        ].map(([value, title]) => (
          <a
            key={value}
            class="chip"
            href={withQuery({ only: value })}
            aria-current={(only ?? '') === value ? 'true' : undefined}
          >
            {title}
          </a>
        ))}
      </div>
      <Answer of={answer}>
        {({ rows, coverage }) => (
          <Listing coverage={coverage} count={rows.length} none="No consumer groups yet. A consumer with a group.id appears here.">
            <LongGroups rows={rows} />
          </Listing>
        )}
      </Answer>
    </>
  );
}

function headline({ total, behind, complete, coverage }: Found): string {
  if (complete === false) return `${many(total, 'group')} found; the list is incomplete`;
  if (!total) return coverage.state === 'complete' ? 'No groups yet' : 'Groups';
  return `${many(total, 'group')}, ${behind ? count(behind) : 'none'} lagging`;
}

const ROW_PX = 31;

/** So many of the slowest show their reason. In an outage all groups are behind, and only rows of one height can be left undrawn. */
const EXPLAINED = 30;

function LongGroups({ rows }: { rows: GroupRow[] }) {
  const behind = rows.filter((row) => row.reason !== undefined).slice(0, EXPLAINED);
  const others = rows.filter((row) => !behind.includes(row));
  const sight = useSight(others.length, ROW_PX);
  return (
    <table class="long groups">
      <thead>
        <tr>
          <th>Group</th>
          <th class="wide-only">Topics</th>
          <th class="n wide-only">Members</th>
          <th class="n">Time lag</th>
          <th class="n">Lag</th>
        </tr>
      </thead>
      <tbody class="tall">
        {behind.map((group) => (
          <GroupLine key={group.id} group={group} />
        ))}
      </tbody>
      <LongBody
        sight={sight}
        count={others.length}
        row={(i) => <GroupLine key={others[i]!.id} group={others[i]!} flat />}
      />
    </table>
  );
}
