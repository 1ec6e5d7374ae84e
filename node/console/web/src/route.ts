/**
 * The address says all that is seen. Names that may hold any character (groups, users, keys) stand in
 * the query, never in the path.
 */
import { useLayoutEffect, useState } from 'preact/hooks';

export interface Place {
  /** The parts of the path, decoded: `['topics', 'flights', 'keys']`. */
  path: string[];
  query: URLSearchParams;
}

const listeners = new Set<() => void>();
const moved = () => listeners.forEach((listener) => listener());

export function here(): Place {
  const path = location.pathname.split('/').filter(Boolean).map(decode);
  return { path, query: new URLSearchParams(location.search) };
}

/** A path typed by hand may hold a broken escape. */
function decode(part: string): string {
  try {
    return decodeURIComponent(part);
  } catch {
    return part;
  }
}

/** @param replace for what is no step of its own: each letter of a filter, the next open record */
export function go(to: string, replace = false): void {
  if (to === location.pathname + location.search) return;
  history[replace ? 'replaceState' : 'pushState'](null, '', to);
  moved();
}

/** This page with other parameters; null or '' takes one away. */
export function withQuery(changes: Record<string, string | null | undefined>): string {
  const query = new URLSearchParams(location.search);
  for (const [name, value] of Object.entries(changes)) {
    if (value) query.set(name, value);
    else query.delete(name);
  }
  return location.pathname + question(query);
}

/** Removes a dialog from the address and from the history, so that going back does not open it again. */
export const closeDialog = (): void => go(withQuery({ do: null, key: null, topic: null, partition: null }), true);

/** A path with parameters; those without a value are left out. */
export function to(path: string, parameters: Record<string, string | number | null | undefined> = {}): string {
  const query = new URLSearchParams();
  for (const [name, value] of Object.entries(parameters)) {
    if (value !== null && value !== undefined && value !== '') query.set(name, String(value));
  }
  return path + question(query);
}

const question = (query: URLSearchParams) => (query.size ? `?${query}` : '');

export const toTopic = (name: string, tab = 'messages', query: Record<string, string | undefined> = {}) =>
  to(`/topics/${encodeURIComponent(name)}/${tab}`, query);
/** Opens a record, and lists the records from there on. */
export const toRecord = (topic: string, at: string) => toTopic(topic, 'messages', { start: at, order: 'oldest', at });
export const toGroup = (id: string) => to('/groups', { g: id });

/** A link that the node gave, if it leads to a page of this console. */
export const ownLink = (link: string | undefined): string | undefined => (link && /^\/(?![/\\])/.test(link) ? link : undefined);

export function usePlace(): Place {
  const [place, setPlace] = useState(here);
  // A plain effect would miss a move between the drawing and the next paint.
  useLayoutEffect(() => {
    const listener = () => setPlace(here());
    listeners.add(listener);
    return () => void listeners.delete(listener);
  }, []);
  return place;
}

/** Links inside the console change the page without loading it. */
export function followLinks(): void {
  addEventListener('popstate', moved);
  document.addEventListener('click', (event) => {
    if (event.defaultPrevented || event.button || event.metaKey || event.ctrlKey || event.shiftKey || event.altKey) return;
    const link = (event.target as Element).closest?.('a');
    if (!link || link.target || link.hasAttribute('download') || link.origin !== location.origin) return;
    if (link.hash) return;
    event.preventDefault();
    const leavesPage = link.pathname !== location.pathname;
    go(link.pathname + link.search);
    if (leavesPage) scrollTo(0, 0);
  });
}
