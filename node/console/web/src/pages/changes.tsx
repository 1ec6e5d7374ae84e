/** Who changed what, from where, and the former value. */
import { ChangeRows } from './change-rows';
import { Answer } from '../parts/states';
import { go, to, usePlace, withQuery } from '../route';
import type { Changes as Found } from '../server/answers';
import { usePolled } from '../server/query';

/** @param topic limits the list to the changes of this topic */
export function Changes({ topic }: { topic?: string }) {
  const { query } = usePlace();
  const before = query.get('before');
  const answer = usePolled<Found>(to('changes', { topic, q: query.get('q'), before }), { everyMs: 5000, keepPrevious: true });
  return (
    <>
      {!topic && <h1>Changes</h1>}
      <div class="line">
        <input
          type="search"
          class="filter"
          value={query.get('q') ?? ''}
          placeholder="Name, user or setting"
          aria-label="Filter changes"
          spellcheck={false}
          onInput={(event) => go(withQuery({ q: event.currentTarget.value, before: null }), true)}
        />
        {before && <a href={withQuery({ before: null })}>Show newest</a>}
      </div>
      <Answer of={answer}>
        {({ rows, coverage, next }) => (
          <>
            <ChangeRows changes={rows} coverage={coverage} />
            {next !== undefined && (
              <p>
                <a href={withQuery({ before: String(next) })}>Show older</a>
              </p>
            )}
          </>
        )}
      </Answer>
    </>
  );
}
