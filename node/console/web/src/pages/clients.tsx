/** The applications, as in `millrace client list`. */
import { Answer, Listing } from '../parts/states';
import { go, to, usePlace, withQuery } from '../route';
import type { Coverage } from '../server/answers';
import { usePolled } from '../server/query';
import { count, percent, size } from '../words/numbers';
import { plain } from '../words/plain';

interface Application {
  principal: string;
  clientId: string;
  address: string;
  addresses: string[];
  software: string[];
  connections: number;
  perMinute: Record<'requests' | 'bytesIn' | 'bytesOut' | 'loopNanos' | 'errors' | 'commits' | 'producers', number>;
  stateBytes: Record<string, number>;
}

const COLUMNS: [sort: string, title: string, cell: (row: Application) => string][] = [
  ['time', 'Loop time', (row) => percent(row.perMinute.loopNanos / 60e9)],
  ['requests', 'Requests/s', (row) => count(row.perMinute.requests / 60)],
  ['bytes', 'In, out/s', (row) => [row.perMinute.bytesIn, row.perMinute.bytesOut].map((n) => size(Math.round(n / 60))).join(', ')],
  ['errors', 'Errors/s', (row) => count(row.perMinute.errors / 60)],
  ['commits', 'Commits/s', (row) => count(row.perMinute.commits / 60)],
  ['producers', 'New producers/s', (row) => count(row.perMinute.producers / 60)],
  ['connections', 'Connections', (row) => count(row.connections)],
  ['state', 'State', (row) => size(Object.values(row.stateBytes).reduce((a, b) => a + b, 0))],
];

export function Clients() {
  const { query } = usePlace();
  const q = query.get('q');
  const sort = query.get('sort') ?? 'time';
  const answer = usePolled<{ rows: Application[]; coverage: Coverage }>(to('clients', { q, sort }), { keepPrevious: true });
  return (
    <>
      <h1>Clients</h1>
      <div class="line">
        <input
          type="search"
          class="filter"
          value={q ?? ''}
          placeholder="Filter by id, user or address"
          aria-label="Filter clients"
          spellcheck={false}
          onInput={(event) => go(withQuery({ q: event.currentTarget.value }), true)}
        />
      </div>
      <Answer of={answer}>
        {({ rows, coverage }) => (
          <Listing coverage={coverage} count={rows.length} none="No applications.">
            <ClientTable rows={rows} sort={sort} />
          </Listing>
        )}
      </Answer>
    </>
  );
}

function ClientTable({ rows, sort }: { rows: Application[]; sort: string }) {
  return (
    <div class="scroll" tabIndex={0}>
      <table class="clients">
        <thead>
          <tr>
            <th>Application</th>
            {COLUMNS.map(([key, title]) => (
              <th key={key} class="n" aria-sort={key === sort ? 'descending' : undefined}>
                <a href={withQuery({ sort: key })}>{title}</a>
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {rows.map((row) => (
            <tr key={`${row.principal} ${row.clientId} ${row.address}`}>
              <td class="grow">
                {plain(row.clientId || '(no client id)')}
                <div class="soft">{plain([row.principal, ...row.addresses, ...row.software].join(' · '))}</div>
              </td>
              {COLUMNS.map(([key, title, cell]) => (
                <td key={key} class="n nowrap" data-label={title}>
                  {cell(row)}
                </td>
              ))}
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}
