/** What a page shows while it has no figures. */
import type { ComponentChildren } from 'preact';
import type { Polled } from '../server/poll';
import { plain } from '../words/plain';
import { Say } from './marks';

/** The answer's page, or why there is none. Old figures stay while new ones load. */
export function Answer<T>({ of, children }: { of: Polled<T>; children: (data: T) => ComponentChildren }) {
  if (of.data !== undefined)
    return (
      <>
        {of.error && of.error.status > 0 && (
          <p class="note" role="status">
            <Say level="warn">This data is out of date.</Say> {plain(of.error.message)}
          </p>
        )}
        {children(of.data)}
      </>
    );
  if (of.error)
    return (
      <p class="lead">
        {/* What is not there, or not allowed, is no trouble of the cluster. */}
        {of.error.status >= 400 && of.error.status < 500 ? (
          plain(of.error.message)
        ) : (
          <Say level="bad">{plain(of.error.message)}</Say>
        )}
      </p>
    );
  return <Loading />;
}

export const Loading = () => (
  <div class="loading" role="status">
    <span class="hidden">Loading</span>
    <i />
    <i />
    <i />
  </div>
);

/** Nothing is here: what to do next. */
export const Empty = ({ children }: { children: ComponentChildren }) => <p class="empty">{children}</p>;
