/** The partitions of a share group: lag, locks, redeliveries, the record that holds each window, and the waiting and failed records. */
import { Command } from '../parts/copy';
import { Say } from '../parts/marks';
import { toRecord } from '../route';
import type { FailedRecords, GroupPartition, WaitingRecords } from '../server/answers';
import { digits } from '../words/numbers';
import { plain } from '../words/plain';

export function QueuePartitions({ partitions }: { partitions: GroupPartition[] }) {
  return (
    <div class="scroll">
      <table>
        <thead>
          <tr>
            <th>Partition</th>
            <th class="n wide-only">Start offset</th>
            <th class="n">Lag</th>
            <th class="n">Locked</th>
            <th class="n wide-only">In back-off</th>
            <th class="n">Redelivered</th>
            <th class="n wide-only">Dead letters</th>
            <th class="grow">First unfinished record</th>
          </tr>
        </thead>
        <tbody>
          {partitions.map((p) => (
            <tr key={`${p.topic} ${p.partition}`}>
              <td class="name-cell">
                {plain(p.topic)} {p.partition}
              </td>
              <td class="n wide-only">{digits(p.committed)}</td>
              <td class="n">{p.behind === undefined ? 'unknown' : digits(p.behind)}</td>
              <td class="n">{digits(p.window?.locked)}</td>
              <td class="n wide-only">{digits(p.window?.backoff)}</td>
              <td class="n">{digits(p.window?.redelivered)}</td>
              <td class="n wide-only">{digits(p.window?.deadLetters)}</td>
              <td>
                {p.window?.full && <Say level="warn">Window full</Say>}{' '}
                {p.window?.holder ? (
                  <a href={toRecord(p.topic, `${p.partition}.${p.committed}`)}>{plain(p.window.holder)}</a>
                ) : (
                  '–'
                )}
              </td>
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}

export function Waiting({ rows }: { rows: WaitingRecords[] }) {
  if (rows.length === 0) return null;
  return (
    <>
      <h2>Waiting for their key</h2>
      <div class="scroll">
        <table>
          <thead>
            <tr>
              <th>Partition</th>
              <th class="n">Waiting</th>
              <th class="grow">Record that holds up most</th>
            </tr>
          </thead>
          <tbody>
            {rows.map(({ topic, partition, records, limitReached, offset, blocker }) => (
              <tr key={`${topic} ${partition}`}>
                <td class="name-cell">
                  {plain(topic)} {partition}
                </td>
                <td class="n">{digits(records)}</td>
                <td>
                  {limitReached && <Say level="warn">Limit reached</Say>}{' '}
                  {blocker ? <a href={toRecord(topic, `${partition}.${offset}`)}>{plain(blocker)}</a> : '–'}
                </td>
              </tr>
            ))}
          </tbody>
        </table>
      </div>
    </>
  );
}

export function Failed({ rows }: { rows: FailedRecords[] }) {
  const first = rows[0];
  if (!first) return null;
  return (
    <>
      <h2>Failed records</h2>
      <p>They were rejected or reached the delivery limit. This command delivers them to the group again:</p>
      <Command text={first.command} />
      <div class="scroll">
        <table>
          <thead>
            <tr>
              <th>Partition</th>
              <th class="n">Kept</th>
              <th class="n">Expiring</th>
              <th class="n">Lost</th>
              <th class="grow">Offsets</th>
            </tr>
          </thead>
          <tbody>
            {rows.map((row) => (
              <tr key={`${row.topic} ${row.partition}`}>
                <td class="name-cell">
                  {plain(row.topic)} {row.partition}
                </td>
                <td class="n">{digits(row.kept)}</td>
                <td class="n">{digits(row.expiring)}</td>
                <td class="n">{digits(row.lost)}</td>
                <td>{row.first ? <a href={toRecord(row.topic, `${row.partition}.${row.first}`)}>{row.offsets}</a> : '–'}</td>
              </tr>
            ))}
          </tbody>
        </table>
      </div>
    </>
  );
}
