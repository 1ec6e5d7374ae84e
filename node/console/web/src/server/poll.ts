/** Figures are asked for every two seconds, and never in a hidden tab. */
import { useLayoutEffect, useState } from 'preact/hooks';
import { call, CallError, signedOut } from './call';

export interface Polled<T> {
  /** The newest answer; that of the question before while a new one is under way. */
  data?: T;
  /** What `data` answers. */
  of?: string;
  error?: CallError;
  /** Asks again now, after a change. */
  again(): void;
}

const EVERY_MS = 2000;
const KEPT = 60;
const GONE = [400, 403, 404];

/** The last answers, so that going back shows them at once. */
const answers = new Map<string, { etag: string | null; data: unknown }>();

/**
 * @param path null asks nothing
 * @param everyMs 0 asks once
 */
export function usePolled<T>(path: string | null, everyMs = EVERY_MS): Polled<T> {
  const [, draw] = useState(0);
  const [state] = useState<{ data?: T; of?: string; error?: CallError; ask: () => void }>({ ask: () => {} });

  // Asks at once: a plain effect would wait until the page without figures is painted.
  useLayoutEffect(() => {
    if (path === null) return;
    const stop = new AbortController();
    let timer = 0;
    let asking = false;
    const known = answers.get(path);
    if (known) {
      state.data = known.data as T;
      state.of = path;
      draw((n) => n + 1);
    }
    state.error = undefined;

    const ask = async () => {
      clearTimeout(timer);
      if (asking || document.hidden) return;
      asking = true;
      try {
        const fresh = await get<T>(path, stop.signal);
        if (stop.signal.aborted) return;
        if (fresh !== state.data || state.of !== path || state.error) {
          state.data = fresh;
          state.of = path;
          state.error = undefined;
          draw((n) => n + 1);
        }
      } catch (failure) {
        if (stop.signal.aborted) return;
        state.error = failure instanceof CallError ? failure : new CallError(0, String(failure));
        // What is gone, or not for these eyes, is shown no longer.
        if (GONE.includes(state.error.status)) state.data = undefined;
        draw((n) => n + 1);
      } finally {
        asking = false;
      }
      if (everyMs && !stop.signal.aborted && !signedOut.get()) timer = window.setTimeout(ask, everyMs);
    };
    state.ask = () => void ask();
    void ask();
    const seen = () => void ask();
    document.addEventListener('visibilitychange', seen);
    return () => {
      stop.abort();
      clearTimeout(timer);
      document.removeEventListener('visibilitychange', seen);
    };
  }, [path, everyMs]);

  return { data: state.data, of: state.of, error: state.error, again: () => state.ask() };
}

/** The answer to a question; the same object as before where nothing has changed. */
async function get<T>(path: string, signal: AbortSignal): Promise<T> {
  const known = answers.get(path);
  const headers: HeadersInit = known?.etag ? { 'If-None-Match': known.etag } : {};
  const response = await call(path, { headers, signal });
  if (response.status === 304 && known) return known.data as T;
  const data = (await response.json()) as T;
  answers.delete(path);
  answers.set(path, { etag: response.headers.get('ETag'), data });
  if (answers.size > KEPT) answers.delete(answers.keys().next().value!);
  return data;
}
