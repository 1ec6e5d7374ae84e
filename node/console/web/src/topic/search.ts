/** The records of a view, page by page. */
import { useLayoutEffect, useMemo, useState } from 'preact/hooks';
import { stream, typingDelayMs } from './stream';
import type { View } from './view';
import { to } from '../route';
import type { End, RecordRow } from '../server/answers';
import { RETRY_MS, type CallError } from '../server/call';
import { nodeNow } from '../session';

interface Progress {
  searched: number;
  total: number;
}

export interface Search {
  rows: RecordRow[];
  /** The counts cover all pages. */
  progress?: Progress;
  /** Missing while the search runs, and after it was stopped or has failed. */
  end?: End;
  running: boolean;
  error?: CallError;
  /** When the first page was requested. */
  readAt: number;
}

const PAGE = 200;

/** The node counts only the records after the cursor. */
function overall(before: Progress | undefined, page: Progress): Progress {
  const total = Math.max(before?.total ?? 0, page.total);
  return { total, searched: Math.max(before?.searched ?? 0, total - (page.total - page.searched)) };
}

export function useSearch(view: View): Search & { stop: () => void; more: () => void } {
  const [, draw] = useState(0);
  // The state belongs to one view, so that no row can appear under another.
  const run = useMemo(() => ({ search: { rows: [], running: true, readAt: nodeNow() } as Search, cancel: () => {} }), [view]);

  const loadPage = (before: Search, delayMs: number) => {
    const cursor = before.end?.cursor;
    const now: Search = { ...before, rows: [...before.rows], running: true, end: undefined };
    // A page may read the end of the page before it again, so sums would be too high.
    const atLeast = (count: 'unreadable' | 'truncated', end: End) => Math.max(before.end?.[count] ?? 0, end[count] ?? 0);
    run.cancel = stream(to('messages', { ...view, limit: PAGE, cursor }), delayMs, {
      line({ record, progress, end }) {
        if (record) now.rows.push(record);
        if (progress) now.progress = overall(before.progress, progress);
        if (end) now.end = { ...end, unreadable: atLeast('unreadable', end), truncated: atLeast('truncated', end) };
      },
      end(error) {
        Object.assign(now, { running: false, error });
        // A search that the node has begun and then failed may be long, so only the user repeats it.
        if (error?.status === 0 || (error?.isTemporary && now.progress === before.progress)) loadPage(before, RETRY_MS);
      },
      draw() {
        run.search = { ...now, rows: [...now.rows] };
        draw((n) => n + 1);
      },
    });
  };

  useLayoutEffect(() => {
    loadPage(run.search, typingDelayMs());
    return () => run.cancel();
  }, [run]);

  const setRunning = (running: boolean) => {
    run.search = { ...run.search, running, end: undefined };
    draw((n) => n + 1);
  };
  return {
    ...run.search,
    stop() {
      run.cancel();
      setRunning(false);
    },
    more() {
      loadPage(run.search, 0);
      setRunning(true);
    },
  };
}
