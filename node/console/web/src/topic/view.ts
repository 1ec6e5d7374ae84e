/** The records that the Messages tab selects. The list, the export and the send-back all use this one value. */
import { useMemo } from 'preact/hooks';
import { sinceMs } from './since';
import { nodeNow } from '../session';
import { localTime } from '../words/time';

/** Its fields are the parameters of the calls `messages` and `messages/export`. */
export type View = {
  topic: string;
  q: string | null;
  from: number | null;
  /** The record that the list begins with, `P.OFFSET`. In the address it is `start`, and `at` is the open record. */
  at: string | null;
  order: 'oldest' | null;
};

/** A relative time is resolved once per view, and again when `revision` changes. */
export function useView(topic: string, query: URLSearchParams, revision: number): View {
  const [q, since, at] = [query.get('q'), query.get('since'), query.get('start')];
  const order = query.get('order') === 'oldest' ? 'oldest' : null;
  return useMemo(
    () => ({ topic, q, from: sinceMs(since, nodeNow()), at, order }),
    [topic, q, since, at, order, revision, since === 'today' && localTime.get()],
  );
}

export const isFiltered = ({ q, from, at }: View): boolean => q !== null || from !== null || at !== null;
