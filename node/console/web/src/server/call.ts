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
}

const TOKEN = 'millrace-token';

/** Whether the node wants to know who asks. */
export const signedOut = store(false);

/** When the node answered last, by this browser's clock. */
export const answeredAt = store(Date.now());

/** The token of `millrace dev` stands after the `#` of its link, and stays in this tab. */
export function takeToken(): void {
  const token = new URLSearchParams(location.hash.slice(1)).get('token');
  if (!token) return;
  sessionStorage.setItem(TOKEN, token);
  history.replaceState(null, '', location.pathname + location.search);
}

export function setToken(token: string): void {
  sessionStorage.setItem(TOKEN, token);
}

export async function call(path: string, options: RequestInit = {}): Promise<Response> {
  const headers = new Headers(options.headers);
  headers.set('X-Millrace', '1');
  const token = sessionStorage.getItem(TOKEN);
  if (token) headers.set('Authorization', `Bearer ${token}`);
  let response: Response;
  try {
    response = await fetch(`/api/${path}`, { ...options, headers, cache: 'no-store' });
  } catch (failure) {
    if (options.signal?.aborted) throw failure;
    throw new CallError(0, 'The node is not responding.');
  }
  answeredAt.set(Date.now());
  if (response.status === 401 && path !== 'session') signedOut.set(true);
  if (!response.ok && response.status !== 304) throw await refusal(response);
  return response;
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

/** Reads an answer that grows, one JSON object a line. */
export async function* lines<T>(response: Response): AsyncGenerator<T> {
  const reader = response.body!.pipeThrough(new TextDecoderStream()).getReader();
  let rest = '';
  for (;;) {
    const { value, done } = await reader.read();
    const parts = (rest + (value ?? '')).split('\n');
    rest = done ? '' : parts.pop()!;
    for (const part of parts) if (part.trim()) yield JSON.parse(part) as T;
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
