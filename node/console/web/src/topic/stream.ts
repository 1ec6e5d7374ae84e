/** Reads a response of JSON lines into component state. Leaving the page ends the node's work. */
import type { Line } from '../server/answers';
import { asCallError, call, lines, type CallError } from '../server/call';

const DRAW_MS = 100;

interface Handlers {
  line: (line: Line) => void;
  /** Called at most every 100 ms while lines arrive, and after `end`. */
  draw: () => void;
  end: (error?: CallError) => void;
}

/** @returns a function that cancels the stream; no handler is called afterwards */
export function stream(path: string, delayMs: number, handlers: Handlers): () => void {
  const stop = new AbortController();
  let drawTimer = 0;
  const draw = () => {
    clearTimeout(drawTimer);
    drawTimer = 0;
    handlers.draw();
  };
  const startTimer = setTimeout(async () => {
    let error: CallError | undefined;
    try {
      let ended = false;
      for await (const line of lines<Line>(await call(path, { signal: stop.signal }))) {
        if (stop.signal.aborted) return;
        ended ||= line.end !== undefined;
        handlers.line(line);
        drawTimer ||= window.setTimeout(draw, DRAW_MS);
      }
      if (!ended) throw new Error('The connection to the node was closed.');
    } catch (failure) {
      error = asCallError(failure);
    }
    if (stop.signal.aborted) return;
    handlers.end(error);
    draw();
  }, delayMs);
  return () => {
    clearTimeout(startTimer);
    clearTimeout(drawTimer);
    stop.abort();
  };
}

/** Lets the user finish typing a query. */
export const typingDelayMs = (): number => (document.activeElement?.matches('input.ask') ? 250 : 0);
