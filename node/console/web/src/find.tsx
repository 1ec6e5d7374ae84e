/** The search field of every page: topics, groups, settings, and keys as they stand in records. */
import { useEffect, useRef, useState } from 'preact/hooks';
import { go, ownLink } from './route';
import type { Hit } from './server/answers';
import { call } from './server/call';
import { plain } from './words/plain';

export function Find() {
  const [typed, setTyped] = useState('');
  const [found, setFound] = useState<{ of: string; hits: Hit[] }>({ of: '', hits: [] });
  const [on, setOn] = useState(0);
  const [focused, setFocused] = useState(false);
  const entered = useRef(false);
  const field = useRef<HTMLInputElement>(null);

  const leave = (hit: Hit) => {
    const where = ownLink(hit.where);
    setTyped('');
    setFound({ of: '', hits: [] });
    field.current!.blur();
    if (where) go(where);
    scrollTo(0, 0);
  };

  useEffect(() => {
    const wanted = typed.trim();
    entered.current = false;
    if (!wanted) return setFound({ of: '', hits: [] });
    const stop = new AbortController();
    const timer = setTimeout(async () => {
      try {
        const answer = await call(`find?q=${encodeURIComponent(wanted)}`, { signal: stop.signal });
        const { hits } = (await answer.json()) as { hits: Hit[] };
        // Enter came before the answer.
        if (entered.current && hits[0]) leave(hits[0]);
        else setFound({ of: wanted, hits });
        setOn(0);
      } catch {
        if (!stop.signal.aborted) setFound({ of: wanted, hits: [] });
      }
    }, 80);
    return () => {
      clearTimeout(timer);
      stop.abort();
    };
  }, [typed]);

  const onKeyDown = (event: KeyboardEvent) => {
    const { hits, of } = found;
    if (event.key === 'ArrowDown') setOn(Math.min(on + 1, hits.length - 1));
    else if (event.key === 'ArrowUp') setOn(Math.max(on - 1, 0));
    else if (event.key === 'Escape') {
      setTyped('');
      field.current!.blur();
    } else if (event.key === 'Enter') {
      if (of !== typed.trim()) entered.current = true;
      else if (hits[on]) leave(hits[on]);
    } else return;
    event.preventDefault();
  };

  const open = focused && found.of !== '';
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
        aria-activedescendant={open && found.hits[on] ? `hit-${on}` : undefined}
        autocomplete="off"
        spellcheck={false}
        onFocus={() => setFocused(true)}
        onBlur={() => setFocused(false)}
        onInput={(event) => setTyped(event.currentTarget.value)}
        onKeyDown={onKeyDown}
      />
      <kbd>/</kbd>
      <div id="hits" class="hits" role="listbox" aria-label="Search results" hidden={!open}>
        {found.hits.map((hit, i) => (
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
        {open && found.hits.length === 0 && <div class="soft">No matches.</div>}
      </div>
    </div>
  );
}
