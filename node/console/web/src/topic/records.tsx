/** The rows of a search or a live tail, beside the open record. */
import type { ComponentChildren } from 'preact';
import { useEffect } from 'preact/hooks';
import { columnsOf } from './columns';
import { RecordPanel } from './record';
import { RecordTable } from './record-table';
import { onKey } from '../keys';
import { coverageOf, Failure, Listing } from '../parts/states';
import { go, usePlace, withQuery } from '../route';
import type { Coverage, RecordRow } from '../server/answers';
import type { CallError } from '../server/call';

interface RecordsProps {
  topic: string;
  rows: RecordRow[];
  coverage: Coverage;
  /** Takes precedence over the coverage. */
  error?: CallError;
  none?: ComponentChildren;
  /** Drawn below the rows. */
  children?: ComponentChildren;
}

export function Records({ topic, rows, coverage, error, none, children }: RecordsProps) {
  const { query } = usePlace();
  const at = query.get('at');
  useKeys(rows, at);
  return (
    <div class={at ? 'split' : undefined}>
      <div class="found">
        {error && !rows.length ? (
          <Failure error={error} />
        ) : (
          <Listing coverage={error ? coverageOf(error) : coverage} count={rows.length} none={none}>
            <RecordTable rows={rows} columns={columnsOf(rows, roomForFields(at !== null))} open={at} q={query.get('q')} />
          </Listing>
        )}
        {children}
      </div>
      {at && <RecordPanel key={at} topic={topic} at={at} />}
    </div>
  );
}

/** What time, partition, offset and key leave, and the open record. */
function roomForFields(open: boolean): number {
  if (innerWidth <= 760) return innerWidth - 170;
  return Math.min(innerWidth - 64, 1296) - 340 - (open && innerWidth > 1000 ? 436 : 0);
}

/** With a record open, `j` and `k` open the next ones; `s` sends it again. */
function useKeys(rows: RecordRow[], at: string | null): void {
  useEffect(() => {
    if (!at) return;
    const step = (by: number) => {
      const i = rows.findIndex((row) => `${row.partition}.${row.offset}` === at);
      const next = rows[i + by];
      if (next) go(withQuery({ at: `${next.partition}.${next.offset}` }), true);
    };
    const taken = [
      onKey('j', () => step(1)),
      onKey('k', () => step(-1)),
      onKey('s', () => go(withQuery({ do: 'send' }))),
      onKey('Escape', () => go(withQuery({ at: null }))),
    ];
    return () => taken.forEach((back) => back());
  }, [at, rows]);
}
