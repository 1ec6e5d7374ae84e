import { Say } from '../parts/marks';
import { Row } from '../parts/rows';
import { toGroup } from '../route';
import type { GroupRow } from '../server/answers';
import { digits } from '../words/numbers';
import { plain } from '../words/plain';
import { duration, moment } from '../words/time';

export function GroupTable({ groups, short }: { groups: GroupRow[]; short?: boolean }) {
  return (
    <div class="scroll">
      <table>
        <thead>
          <tr>
            <th>Group</th>
            <th class="wide-only">Topics</th>
            {!short && <th class="n wide-only">Members</th>}
            <th class="n">Time lag</th>
            <th class="n">Lag</th>
          </tr>
        </thead>
        <tbody>
          {groups.map((group) => (
            <GroupLine key={group.id} group={group} short={short} />
          ))}
        </tbody>
      </table>
    </div>
  );
}

/** @param flat one line high, so without the reason */
export function GroupLine({ group, short, flat }: { group: GroupRow; short?: boolean; flat?: boolean }) {
  return (
    <Row>
      <td class="name-cell">
        <a href={toGroup(group.id)}>{plain(group.id) || '(no name)'}</a> {group.kind === 'share' && <span class="chip">share group</span>}
        {group.reason && !flat && (
          <small>
            {plain(group.reason)}
            {group.since !== undefined && `. Unread since ${moment(group.since)}`}
          </small>
        )}
      </td>
      <td class="wide-only">{topicNames(group.topics)}</td>
      {!short && <td class="n wide-only">{group.members || <span class="soft">none</span>}</td>}
      <td class="n">
        <Behind group={group} />
      </td>
      <td class="n">{lag(group)}</td>
    </Row>
  );
}

export function lag({ behind, complete }: Pick<GroupRow, 'behind' | 'complete'>): string {
  if (complete !== false) return digits(behind);
  return behind === '0' ? 'unknown' : `${digits(behind)} or more`;
}

/** Less than this is the way of things: consumers commit every few seconds. */
export const KEEPS_UP_MS = 10_000;

export function Behind({ group }: { group: GroupRow }) {
  if (group.behindMs === undefined) return <span class="soft">unknown</span>;
  const time = (group.behindMs ?? 0) >= KEEPS_UP_MS ? duration(group.behindMs!) : '–';
  if (Number(group.expired) && !group.behindMs) return <Say level="warn">expired</Say>;
  return group.reason ? <Say level="warn">{time}</Say> : <>{time}</>;
}

function topicNames(topics: string[]): string {
  const shown = topics.slice(0, 2).map(plain).join(', ');
  return topics.length > 2 ? `${shown} and ${topics.length - 2} more` : shown || '–';
}
