/** Who changed what, from where, and the command that undoes it. */
import { ChangeRows } from './change-rows';
import { Answer } from '../parts/states';
import { go, to, usePlace, withQuery } from '../route';
import type { Change } from '../server/answers';
import { usePolled } from '../server/poll';

const PAGE = 200;

export function Changes() {
  const { query } = usePlace();
  const before = query.get('before');
  const answer = usePolled<{ rows: Change[] }>(to('changes', { q: query.get('q'), before }), 5000);
  return (
    <>
      <h1>Changes</h1>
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
        {({ rows }) => (
          <>
            <ChangeRows changes={rows} />
            {rows.length >= PAGE && (
              <p>
                <a href={withQuery({ before: String(rows[rows.length - 1]!.at) })}>Show older</a>
              </p>
            )}
          </>
        )}
      </Answer>
    </>
  );
}
