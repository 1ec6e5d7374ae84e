/** Calls to the node that served this page, and to nobody else. */
import { store } from '../store';

/** Why the node refused, in words for a person. Status 0: no answer at all. */
export class CallError extends Error {
  constructor(
    readonly status: number,
    message: string,
    readonly answer: Record<string, unknown> = {},
  ) {
    super(message);
  }

  /** Whether the same request may succeed later. */
  get isTemporary(): boolean {
    return this.status === 0 || this.status === 429 || this.status >= 500;
  }
}

export const asCallError = (failure: unknown): CallError =>
  failure instanceof CallError ? failure : new CallError(0, failure instanceof Error ? failure.message : String(failure));

/** The pause before a failed request is repeated. */
export const RETRY_MS = 2000;

/** When the node answered last, by this browser's clock. */
export const answeredAt = store(Date.now());

const TOKEN = 'millrace-token';
const FROM_LINK = 'millrace-token-from-link';

/** The bearer token of `millrace dev`, from its link or for a password. It stays in this tab. */
export const token = {
  get: () => sessionStorage.getItem(TOKEN),
  isFromLink: () => sessionStorage.getItem(FROM_LINK) === 'true',
  set(value: string, fromLink: boolean) {
    // A header cannot carry every character that may be pasted.
    sessionStorage.setItem(TOKEN, value.replace(/[^!-~]/g, '?'));
    sessionStorage.setItem(FROM_LINK, String(fromLink));
  },
  clear: () => [TOKEN, FROM_LINK].forEach((key) => sessionStorage.removeItem(key)),
};

/** Moves the token out of the address, and returns whether there was one. */
export function takeToken(): boolean {
  const value = new URLSearchParams(location.hash.slice(1)).get('token');
  if (!value) return false;
  token.set(value, true);
  history.replaceState(null, '', location.pathname + location.search);
  return true;
}

let inFlight = new AbortController();
let unauthorized: (refusal: CallError) => void = () => {};

export function abortCalls(): void {
  inFlight.abort();
  inFlight = new AbortController();
}

export function onUnauthorized(listener: (refusal: CallError) => void): void {
  unauthorized = listener;
}

export async function call(path: string, options: RequestInit = {}): Promise<Response> {
  const headers = new Headers(options.headers);
  headers.set('X-Millrace', '1');
  if (token.get()) headers.set('Authorization', `Bearer ${token.get()}`);
  const signal = AbortSignal.any(options.signal ? [options.signal, inFlight.signal] : [inFlight.signal]);
  let response: Response;
  try {
    response = await fetch(`/api/${path}`, { ...options, headers, signal, cache: 'no-store' });
  } catch (failure) {
    if (signal.aborted) throw failure;
    throw new CallError(0, 'The node is not responding.');
  }
  answeredAt.set(Date.now());
  if (response.ok || response.status === 304) return response;
  const error = await refusal(response);
  const isSignIn = path === 'session' && options.method === 'POST';
  if (error.status === 401 && !isSignIn && !signal.aborted) unauthorized(error);
  throw error;
}

async function refusal(response: Response): Promise<CallError> {
  let answer: Record<string, unknown> = {};
  try {
    answer = (await response.json()) as Record<string, unknown>;
  } catch {
    // No JSON: something else answers under this address.
  }
  const message = typeof answer.error === 'string' ? answer.error : `The node responded with status ${response.status}.`;
  return new CallError(response.status, message, answer);
}

export async function post(path: string, body: unknown, signal?: AbortSignal): Promise<Response> {
  return call(path, {
    method: 'POST',
    headers: { 'Content-Type': 'application/json' },
    body: JSON.stringify(body),
    signal,
  });
}

/** Reads an answer that grows, one JSON object a line. A line with an error is thrown. */
export async function* lines<T>(response: Response): AsyncGenerator<T> {
  const reader = response.body!.pipeThrough(new TextDecoderStream()).getReader();
  let rest = '';
  for (;;) {
    const { value, done } = await reader.read();
    const parts = (rest + (value ?? '')).split('\n');
    rest = done ? '' : parts.pop()!;
    for (const part of parts.filter((text) => text.trim())) {
      const line = JSON.parse(part) as { error?: string };
      if (line.error) throw new CallError(503, line.error);
      yield line as T;
    }
    if (done) return;
  }
}

/** Gives what the node sends to the browser's downloads. */
export async function download(path: string, name: string): Promise<void> {
  const file = URL.createObjectURL(await (await call(path)).blob());
  const link = document.createElement('a');
  link.href = file;
  link.download = name;
  link.click();
  setTimeout(() => URL.revokeObjectURL(file), 60_000);
}
