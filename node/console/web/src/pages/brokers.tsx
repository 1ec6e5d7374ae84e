/** Who leads, who is behind, how full disks are and when they will be; and the controllers' quorum. */
import { BrokerTable } from './broker-table';
import { Command } from '../parts/copy';
import { Say } from '../parts/marks';
import { Answer, Listing } from '../parts/states';
import type { Broker, Brokers as Figures } from '../server/answers';
import { usePolled } from '../server/query';
import { digits, many } from '../words/numbers';

export function Brokers() {
  return (
    <Answer of={usePolled<Figures>('brokers')}>
      {({ rows, quorum, coverage }) => (
        <>
          <h1>{headline({ rows, quorum, coverage })}</h1>
          <div class="line heading">
            <h2>Brokers</h2>
            <a class="button right" href="/brokers?settings=default">
              Cluster-wide settings
            </a>
          </div>
          <Listing coverage={coverage} count={rows.length} none="No broker has registered.">
            <BrokerTable brokers={rows} />
          </Listing>
          {rows.length > 1 && <Moves brokers={rows} />}
          {quorum && <Controllers quorum={quorum} />}
        </>
      )}
    </Answer>
  );
}

function Controllers({ quorum: { state, reason, leader, voters } }: { quorum: NonNullable<Figures['quorum']> }) {
  return (
    <>
      <h2>Controllers</h2>
      {state === 'no-majority' && (
        <p>
          <Say level="bad">No majority.</Say> Topics, settings and access cannot be changed until more controllers are back.
        </p>
      )}
      <Listing coverage={{ state: state === 'unknown' ? 'failed' : 'complete', reason }} count={voters.length}>
        <table class="quorum">
          <thead>
            <tr>
              <th>Node</th>
              <th class="n">Lag</th>
              <th class="grow" />
            </tr>
          </thead>
          <tbody>
            {voters.map((voter) => (
              <tr key={voter.id}>
                <td>{voter.id}</td>
                <td class="n">{voter.behind === undefined ? 'unknown' : digits(voter.behind)}</td>
                <td class="soft">{voter.id === leader && 'active'}</td>
              </tr>
            ))}
          </tbody>
        </table>
      </Listing>
    </>
  );
}

/** Moves of replicas take long and are watched in a terminal. */
function Moves({ brokers }: { brokers: Broker[] }) {
  const gone = brokers.find(isGone);
  return (
    <details>
      <summary>Move replicas</summary>
      <p>Each command shows its plan first; --execute carries it out.</p>
      <Command text="millrace partition balance" />
      <Command text={`millrace broker drain ${gone?.id ?? 'ID'}`} />
    </details>
  );
}

const isGone = (broker: Broker) => broker.state === 'down' || broker.state === 'fenced';

function headline({ rows: brokers, quorum, coverage }: Figures): string {
  if (quorum?.state === 'no-majority') return 'The controllers have no majority.';
  const down = brokers.filter(isGone);
  if (!down.length && coverage.state === 'failed') return 'The state of some brokers is unknown.';
  if (!down.length && brokers.some((broker) => broker.state === 'stopping')) return 'A broker is stopping.';
  if (!down.length) return brokers.length === 1 ? 'The broker is up.' : `All ${many(brokers.length, 'broker')} are up.`;
  return `${down.length === 1 ? `Broker ${down[0]!.id} is` : `Brokers ${down.map((broker) => broker.id).join(', ')} are`} down.`;
}
