/** A live tail. It resumes at its last position after a pause or a lost connection, so it misses no record silently. */
import { useLayoutEffect, useMemo, useState } from 'preact/hooks';
import { stream, typingDelayMs } from './stream';
import { to } from '../route';
import type { RecordRow } from '../server/answers';
import { RETRY_MS, type CallError } from '../server/call';

export interface Tail {
  /** The newest matches, newest first. */
  rows: RecordRow[];
  /** All matches since the start, including those that are not in `rows`. */
  count: number;
  position?: string;
  connected: boolean;
  /** Whether the node has ended it in favour of a tail in another tab. */
  replaced?: boolean;
  error?: CallError;
}

const MAX_ROWS = 1000;

export function useTail(topic: string, q: string | null, paused: boolean): Tail {
  const [, draw] = useState(0);
  const tail = useMemo<Tail>(() => ({ rows: [], count: 0, connected: false }), [topic, q]);

  useLayoutEffect(() => {
    if (paused) return;
    let cancel: () => void;
    const connect = (delayMs: number) => {
      // A batch counts once its position has arrived: after an interruption, the node sends it again.
      let batch: RecordRow[] = [];
      let matches = 0;
      cancel = stream(to('messages', { topic, q, follow: 1, cursor: tail.position }), delayMs, {
        line({ record, skipped, position, end }) {
          if (record) batch.unshift(record);
          matches += record ? 1 : (skipped ?? 0);
          if (end) tail.replaced = true;
          if (position === undefined) return;
          const rows = [...batch, ...tail.rows].slice(0, MAX_ROWS);
          Object.assign(tail, { rows, count: tail.count + matches, position, connected: true, error: undefined });
          batch = [];
          matches = 0;
        },
        end(error) {
          Object.assign(tail, { connected: false, error });
          if (error?.isTemporary) connect(RETRY_MS);
        },
        draw: () => draw((n) => n + 1),
      });
    };
    connect(typingDelayMs());
    return () => {
      cancel();
      Object.assign(tail, { connected: false, replaced: false, error: undefined });
    };
  }, [tail, paused]);

  return tail;
}
