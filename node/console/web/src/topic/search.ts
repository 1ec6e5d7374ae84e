/** A search as it runs: findings come as a stream, and leaving the page ends the node's work. */
import { useEffect, useRef, useState } from 'preact/hooks';
import { to } from '../route';
import type { End, Line, RecordRow } from '../server/answers';
import { call, lines } from '../server/call';

export interface Question {
  topic: string;
  q: string | null;
  from: number | null;
  to: number | null;
  /** The record that the list begins with, `P.OFFSET`. */
  at: string | null;
  follow: boolean;
  order: 'oldest' | null;
}

interface State {
  rows: RecordRow[];
  progress?: Line['progress'];
  end?: End;
  running: boolean;
  error?: string;
}

export interface Search extends State {
  stop: () => void;
  more: () => void;
}

const LIMIT = 200;
/** A live tail keeps these; a search ends at `LIMIT` an answer. */
const KEPT = 1000;
const DRAW_MS = 100;

export function useSearch(question: Question, typing: boolean): Search {
  const [state, setState] = useState<State>({ rows: [], running: true });
  /** Ends the search that runs now. */
  const end = useRef(() => {});

  const begin = (before: State, delay: number) => {
    end.current();
    const stop = new AbortController();
    const now: State = { ...before, running: true, end: undefined, error: undefined };
    let drawn = 0;
    const draw = () => {
      clearTimeout(drawn);
      drawn = 0;
      setState({ ...now, rows: now.rows.slice() });
    };
    const timer = setTimeout(async () => {
      try {
        for await (const line of lines<Line>(await call(address(question, before.end?.cursor), { signal: stop.signal }))) {
          take(line, now, question.follow);
          drawn ||= window.setTimeout(draw, DRAW_MS);
        }
      } catch (failure) {
        if (stop.signal.aborted) return;
        now.error = failure instanceof Error ? failure.message : String(failure);
      }
      now.running = false;
      draw();
    }, delay);
    end.current = () => {
      clearTimeout(timer);
      clearTimeout(drawn);
      stop.abort();
    };
  };

  // The rows of the question before stay until the first ones of this are there.
  useEffect(() => {
    begin({ rows: [], running: true }, typing ? 250 : 0);
    return () => end.current();
  }, [JSON.stringify(question)]);

  const stop = () => {
    end.current();
    setState((now) => ({ ...now, running: false }));
  };
  return { ...state, stop, more: () => begin(state, 0) };
}

function address({ follow, ...question }: Question, cursor: string | undefined): string {
  const start = cursor ? { at: null, cursor } : { follow: follow ? 1 : null };
  return to('messages', { ...question, limit: LIMIT, ...start });
}

function take(line: Line, now: State, follow: boolean): void {
  if (line.record && follow) {
    now.rows.unshift(line.record);
    now.rows.length = Math.min(now.rows.length, KEPT);
  } else if (line.record) now.rows.push(line.record);
  if (line.progress) now.progress = line.progress;
  if (line.end) now.end = line.end;
  if (line.error) now.error = line.error;
}
