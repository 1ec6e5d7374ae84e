/** The node's responses, cached and polled by TanStack Query. A hidden tab polls nothing. */
import { QueryClient, QueryClientProvider, useQuery, type QueryFunctionContext } from '@tanstack/preact-query';
import type { ComponentChildren } from 'preact';
import { useState } from 'preact/hooks';
import { asCallError, call, RETRY_MS, type CallError } from './call';

export interface Polled<T> {
  data?: T;
  /** Why the last request failed. `data` is then out of date, or missing. */
  error?: CallError;
  /** Whether `data` belongs to the previous filter, while the response to the current one is pending. */
  previous?: boolean;
}

/** Failures are cached as results, so that a refusal replaces the data, and an error stays visible during a retry. */
interface Result<T> extends Polled<T> {
  etag?: string | null;
}

const POLL_MS = 2000;
/** Going back shows a page at once if its data is at most this old. */
const CACHE_MS = 10_000;

/** Owns the cache, which therefore lives no longer than the signed-in part of the page. */
export function QueryScope({ children }: { children: ComponentChildren }) {
  const [client] = useState(() => new QueryClient({ defaultOptions: { queries: { networkMode: 'always', structuralSharing: false } } }));
  return <QueryClientProvider client={client}>{children}</QueryClientProvider>;
}

/** Reloads the visible data after a change, and discards the rest. */
export function invalidate(client: QueryClient): void {
  client.removeQueries({ type: 'inactive' });
  void client.invalidateQueries();
}

interface Options {
  /** 0 loads once, and repeats only after a temporary failure. */
  everyMs?: number;
  /** For a list whose path changes only by its filter: the former rows stay until the new ones arrive. */
  keepPrevious?: boolean;
}

/** @param path null requests nothing */
export function usePolled<T>(path: string | null, { everyMs = POLL_MS, keepPrevious }: Options = {}): Polled<T> {
  const { data: result, isPlaceholderData } = useQuery({
    queryKey: [path] as const,
    queryFn: load<T>,
    enabled: path !== null,
    refetchInterval: ({ state }) => everyMs || (state.data?.error?.isTemporary ? RETRY_MS : false),
    staleTime: everyMs ? 0 : 'static',
    gcTime: everyMs ? CACHE_MS : 0,
    placeholderData: keepPrevious ? (former) => former : undefined,
  });
  return isPlaceholderData ? { data: result?.data, previous: true } : { data: result?.data, error: result?.error };
}

async function load<T>({ client, queryKey, signal }: QueryFunctionContext<readonly [string | null]>): Promise<Result<T>> {
  const known = client.getQueryData<Result<T>>(queryKey);
  try {
    const response = await call(queryKey[0]!, { headers: known?.etag ? { 'If-None-Match': known.etag } : {}, signal });
    if (response.status === 304 && known) return known.error ? { ...known, error: undefined } : known;
    return { data: (await response.json()) as T, etag: response.headers.get('ETag') };
  } catch (failure) {
    const error = asCallError(failure);
    return error.isTemporary ? { ...known, error } : { error };
  }
}
