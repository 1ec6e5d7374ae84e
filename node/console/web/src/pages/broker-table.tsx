import { Row } from '../parts/rows';
import { Bar, Say, Units } from '../parts/marks';
import type { Broker, Disk } from '../server/answers';
import { bytes, digits, many, percent } from '../words/numbers';
import { plain } from '../words/plain';
import { duration } from '../words/time';

/** @param short leaves out what the overview has no room for */
export function BrokerTable({ brokers, short }: { brokers: Broker[]; short?: boolean }) {
  return (
    <div class="scroll" tabIndex={0}>
      <table class="brokers">
        <thead>
          <tr>
            <th>Broker</th>
            {!short && <th class="wide-only">Address</th>}
            <th class="wide-only">Rack</th>
            <th class="n">Leaders</th>
            {!short && <th class="n wide-only">Replicas</th>}
            <th class="n">
              Written/s
              <span class="unit" />
            </th>
            <th class="n wide-only">
              Read/s
              <span class="unit" />
            </th>
            <th>Disk</th>
            {!short && <td />}
          </tr>
        </thead>
        <tbody>
          {brokers.map((broker) => (
            <BrokerRow key={broker.id} broker={broker} short={short} />
          ))}
        </tbody>
      </table>
    </div>
  );
}

function BrokerRow({ broker, short }: { broker: Broker; short?: boolean }) {
  const gone = broker.state === 'down' || broker.state === 'fenced';
  return (
    <Row>
      <td class="nowrap">
        {short ? (
          <a href="/brokers">
            {broker.id} {broker.controller && <span class="soft">controller</span>}
          </a>
        ) : (
          <>
            {broker.id} {broker.controller && <span class="soft">controller</span>}
          </>
        )}
        {broker.state === 'stopping' && <Say level="warn">Stopping</Say>}
        {broker.state === 'up' && broker.notInSync ? (
          <div>
            <Say level="warn">{many(broker.notInSync, 'replica')} not in sync</Say>
          </div>
        ) : null}
      </td>
      {!short && <td class="wide-only mono">{plain(broker.host)}</td>}
      <td class="wide-only">{plain(broker.rack ?? '–')}</td>
      {gone ? (
        <td colSpan={short ? 4 : 5}>
          <Say level="bad">{broker.state === 'fenced' ? 'Fenced' : 'Down'}</Say>
        </td>
      ) : (
        <>
          <td class="n">{digits(broker.leads)}</td>
          {!short && <td class="n wide-only">{digits(broker.replicas)}</td>}
          <td class="n">
            <Units of={broker.in === undefined ? undefined : bytes(broker.in)} />
          </td>
          <td class="n wide-only">
            <Units of={broker.out === undefined ? undefined : bytes(broker.out)} />
          </td>
          <td class="nowrap">
            <Disks disks={broker.disks ?? []} short={short} />
          </td>
        </>
      )}
      {!short && <td class="n">{!gone && <a href={`/brokers?settings=${broker.id}`}>Settings</a>}</td>}
    </Row>
  );
}

const DAY_MS = 86_400_000;

function Disks({ disks, short }: { disks: Disk[]; short?: boolean }) {
  if (!disks.length) return <>–</>;
  // The fullest one decides.
  const shown = short ? [disks.reduce((a, b) => (fullness(b) > fullness(a) ? b : a))] : disks;
  return (
    <>
      {shown.map((disk) => (
        <div key={disk.dir}>
          <Bar share={fullness(disk)} />
          {percent(fullness(disk))} {!short && <span class="soft mono path">{plain(disk.dir)}</span>}
          {disk.fullIn !== undefined && disk.fullIn < 30 * DAY_MS && (
            <div>
              <Say level="warn">full in {duration(disk.fullIn)}</Say>
            </div>
          )}
        </div>
      ))}
    </>
  );
}

const fullness = (disk: Disk) => disk.used / (disk.used + disk.free || 1);
