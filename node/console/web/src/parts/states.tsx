/** Says whether a list or figure is complete, cut, filtered, forbidden or failed. */
import type { ComponentChildren } from 'preact';
import type { Coverage } from '../server/answers';
import type { CallError } from '../server/call';
import type { Polled } from '../server/query';
import { plain } from '../words/plain';
import { Say } from './marks';

export const COMPLETE: Coverage = { state: 'complete' };

export function coverageOf({ status, message }: CallError): Coverage {
  return { state: status === 403 ? 'forbidden' : 'failed', reason: message };
}

interface ListingProps {
  coverage: Coverage;
  /** The number of rows. Without rows, the children are not drawn. */
  count: number;
  /** Says that there is nothing. It appears only if the list is known to be complete. */
  none?: ComponentChildren;
  children?: ComponentChildren;
}

export function Listing({ coverage: { state, reason }, count, none, children }: ListingProps) {
  if (state === 'complete') return count ? <>{children}</> : none ? <p class="empty">{none}</p> : null;
  const label = {
    filtered: count ? 'Filtered.' : 'Nothing in this view.',
    cut: count ? 'Partial list.' : 'Not fully searched.',
    forbidden: count ? 'Partly hidden.' : 'Not permitted.',
    failed: <Say level="warn">{count ? 'Incomplete.' : 'Unknown.'}</Say>,
  }[state];
  return (
    <>
      <p class={count ? 'coverage soft' : 'coverage empty'} data-coverage={state}>
        <b>{label}</b> {plain(reason ?? '')}
      </p>
      {count > 0 && children}
    </>
  );
}

/** Draws a response, or says why there is none. */
export function Answer<T>({ of, children }: { of: Polled<T>; children: (data: T) => ComponentChildren }) {
  const { data, error, previous } = of;
  if (data === undefined) return error ? <Failure error={error} /> : <Loading />;
  return (
    <>
      {error && (
        <p class="note" role="status" data-coverage="failed">
          <Say level="warn">This data is out of date.</Say> {plain(error.message)}
        </p>
      )}
      <div class={error || previous ? 'stale' : undefined} aria-busy={previous}>
        {children(data)}
      </div>
    </>
  );
}

/** Wrong input and a missing resource are definite answers, so they need no coverage. */
export function Failure({ error }: { error: CallError }) {
  if (error.status === 400 || error.status === 404) return <p class="lead">{plain(error.message)}</p>;
  return <Listing coverage={coverageOf(error)} count={0} />;
}

export const Loading = () => (
  <div class="loading" role="status">
    <span class="hidden">Loading</span>
    <i />
    <i />
    <i />
  </div>
);
