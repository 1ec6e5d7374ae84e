/** The partitions of a share group: lag, locks, redeliveries, and the record that holds each window. */
import { Say } from '../parts/marks';
import { toRecord } from '../route';
import type { GroupPartition } from '../server/answers';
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
