/** The search field of every page: topics, groups, settings, and keys as they stand in records. */
import { useEffect, useRef, useState } from 'preact/hooks';
import { Answer, Listing } from './parts/states';
import { go, ownLink, to } from './route';
import type { Coverage, Hit } from './server/answers';
import { usePolled } from './server/query';
import { plain } from './words/plain';

const TYPING_MS = 80;

export function Find() {
  const [typed, setTyped] = useState('');
  const [q, setQ] = useState('');
  const [on, setOn] = useState(0);
  const [focused, setFocused] = useState(false);
  /** Whether Enter came before the response. */
  const entered = useRef(false);
  const field = useRef<HTMLInputElement>(null);
  const open = focused && q !== '' && typed.trim() !== '';
  const found = usePolled<{ hits: Hit[]; coverage: Coverage }>(open ? to('find', { q }) : null, { everyMs: 0, keepPrevious: open });
  const hits = found.data?.hits ?? [];
  const current = q === typed.trim() && !found.previous && found.data !== undefined;

  const leave = (hit: Hit) => {
    const where = ownLink(hit.where);
    setTyped('');
    field.current!.blur();
    if (where) go(where);
    scrollTo(0, 0);
  };

  useEffect(() => {
    const timer = setTimeout(() => setQ(typed.trim()), TYPING_MS);
    return () => clearTimeout(timer);
  }, [typed]);

  useEffect(() => {
    if (current && entered.current && hits[0]) leave(hits[0]);
  }, [current]);

  const onKeyDown = (event: KeyboardEvent) => {
    if (event.key === 'ArrowDown') setOn(Math.min(on + 1, hits.length - 1));
    else if (event.key === 'ArrowUp') setOn(Math.max(on - 1, 0));
    else if (event.key === 'Escape') {
      setTyped('');
      field.current!.blur();
    } else if (event.key === 'Enter') {
      if (!current) entered.current = true;
      else if (hits[on]) leave(hits[on]);
    } else return;
    event.preventDefault();
  };

  return (
    <div class="find" role="search">
      <input
        id="find"
        ref={field}
        value={typed}
        placeholder="Topic, group, key or setting"
        aria-label="Find"
        role="combobox"
        aria-expanded={open}
        aria-controls="hits"
        aria-activedescendant={open && hits[on] ? `hit-${on}` : undefined}
        autocomplete="off"
        spellcheck={false}
        onFocus={() => setFocused(true)}
        onBlur={() => setFocused(false)}
        onInput={(event) => {
          entered.current = false;
          setOn(0);
          setTyped(event.currentTarget.value);
        }}
        onKeyDown={onKeyDown}
      />
      <kbd>/</kbd>
      <div id="hits" class="hits" hidden={!open}>
        {open && (
          <Answer of={found}>
            {({ coverage }) => (
              <Listing coverage={coverage} count={hits.length} none={current && 'No matches.'}>
                <div role="listbox" aria-label="Search results">
                  {hits.map((hit, i) => (
                    <div
                      key={hit.where}
                      id={`hit-${i}`}
                      role="option"
                      aria-selected={i === on}
                      onPointerDown={(event) => {
                        event.preventDefault();
                        leave(hit);
                      }}
                    >
                      <span>{plain(hit.name)}</span>
                      <span class="soft">{hit.kind}</span>
                    </div>
                  ))}
                </div>
              </Listing>
            )}
          </Answer>
        )}
      </div>
    </div>
  );
}
