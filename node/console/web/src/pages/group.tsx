/** Why a group does not go on, since when, and how to move it. */
import { QueuePartitions } from './queue';
import { ResetDialog } from './reset';
import { Flow } from '../parts/flow';
import { Say } from '../parts/marks';
import { ChangeDialog } from '../parts/plan';
import { LongBody, Row, useSight } from '../parts/rows';
import { Answer, Empty } from '../parts/states';
import { go, to, toTopic, usePlace, withQuery } from '../route';
import type { Group as Figures, GroupPartition } from '../server/answers';
import { usePolled } from '../server/poll';
import { digits } from '../words/numbers';
import { plain } from '../words/plain';
import { clock, duration, moment, today } from '../words/time';

const ROW_PX = 31;

export function Group({ id }: { id: string }) {
  const deleting = usePlace().query.get('do') === 'delete';
  // The dialog outlives the details, which disappear with the group.
  return (
    <>
      <Details id={id} />
      {deleting && (
        <ChangeDialog
          title={`Delete ${plain(id)}`}
          verb="Delete group"
          ask={{ kind: 'delete-group', group: id }}
          close={() => go(withQuery({ do: null }))}
          afterwards={() => go('/groups')}
        />
      )}
    </>
  );
}

function Details({ id }: { id: string }) {
  const { query } = usePlace();
  const answer = usePolled<Figures>(to('group', { id }));
  const doing = query.get('do');
  const close = () => {
    go(withQuery({ do: null }));
    answer.again();
  };
  if (!answer.data)
    return (
      <>
        <h1>{plain(id)}</h1>
        <Answer of={answer}>{() => null}</Answer>
      </>
    );
  return (
    <Answer of={answer}>
      {(group) => {
        const before = standsBefore(group);
        return (
          <>
            <h1>{plain(group.headline)}</h1>
            {group.kind === 'share' && <span class="chip">share group</span>}
            {group.reason && <p>{plain(group.reason)}</p>}
            {group.flow && <Flow flow={group.flow} above="Committed" below="Lag" state />}
            <div class="line actions">
              {before && (
                <a class="button go" href={recordOf(before)}>
                  See the record at {digits(before.committed)}
                </a>
              )}
              {before && (
                <a class="button" href={withQuery({ do: 'skip' })}>
                  Skip this record…
                </a>
              )}
              <a class="button" href={withQuery({ do: 'reset' })}>
                Reset offsets…
              </a>
              <a class="button" href={withQuery({ do: 'delete' })}>
                Delete group…
              </a>
            </div>
            <h2>Partitions</h2>
            {group.partitions.length && group.kind === 'share' ? (
              <QueuePartitions partitions={group.partitions} />
            ) : group.partitions.length ? (
              <Partitions group={group} stuck={before} />
            ) : (
              <Empty>It has committed no offset yet.</Empty>
            )}
            <h2>Members</h2>
            {group.members.length ? <Members group={group} /> : <Empty>No active members.</Empty>}
            {(doing === 'reset' || (doing === 'skip' && before)) && (
              <ResetDialog group={group} skip={doing === 'skip' ? before : undefined} close={close} />
            )}
          </>
        );
      }}
    </Answer>
  );
}

/** The partition whose next record holds a group in trouble; none where nobody reads. */
function standsBefore(group: Figures): GroupPartition | undefined {
  if (!group.reason || group.kind === 'share' || !group.members.length) return undefined;
  const behind = group.partitions.filter((p) => p.committed !== undefined && p.behind !== undefined && p.behind !== '0' && !Number(p.expired));
  return behind.reduce<GroupPartition | undefined>((a, b) => (a && (a.behindMs ?? 0) >= (b.behindMs ?? 0) ? a : b), undefined);
}

const recordOf = (p: GroupPartition) => toTopic(p.topic, 'messages', { at: `${p.partition}.${p.committed}` });

function Partitions({ group, stuck }: { group: Figures; stuck: GroupPartition | undefined }) {
  const { partitions } = group;
  const sight = useSight(partitions.length, ROW_PX);
  const members = new Map(group.members.map((member) => [member.n, member.host ?? member.client]));
  return (
    <table class="long offsets">
      <thead>
        <tr>
          <th>Partition</th>
          <th class="wide-only">Member</th>
          <th class="n">Committed</th>
          <th class="n wide-only">End</th>
          <th class="n">Lag</th>
          <th class="n wide-only">Expired</th>
          <th class="n wide-only">Time lag</th>
          <th class="wide-only">Last commit</th>
        </tr>
      </thead>
      <LongBody
        sight={sight}
        count={partitions.length}
        height={ROW_PX}
        row={(i) => {
          const p = partitions[i]!;
          const last = p.lastCommit === undefined ? '–' : today(p.lastCommit) ? clock(p.lastCommit) : moment(p.lastCommit);
          return (
            <Row key={`${p.topic} ${p.partition}`} open={p === stuck}>
              <td>
                <a
                  href={
                    p.committed === undefined || p.behind === '0'
                      ? toTopic(p.topic, 'messages', { q: `p:${p.partition}` })
                      : recordOf(p)
                  }
                >
                  {plain(p.topic)} {p.partition}
                </a>
              </td>
              <td class="wide-only">
                {p.member === undefined ? <span class="soft">none</span> : `${p.member}, ${plain(members.get(p.member) ?? '')}`}
              </td>
              <td class="n">{digits(p.committed)}</td>
              <td class="n wide-only">{digits(p.end)}</td>
              <td class="n">{p.behind === undefined ? 'unknown' : digits(p.behind)}</td>
              <td class="n wide-only">{Number(p.expired) ? <Say level="warn">{digits(p.expired)}</Say> : '–'}</td>
              <td class="n wide-only">{p.behindMs ? duration(p.behindMs) : '–'}</td>
              <td class="wide-only">{p === stuck ? <Say level="warn">{last}</Say> : last}</td>
            </Row>
          );
        }}
      />
    </table>
  );
}

function Members({ group }: { group: Figures }) {
  return (
    <div class="scroll">
      <table class="members">
        <thead>
          <tr>
            <th class="n">Member</th>
            <th>Client</th>
            <th>Address</th>
            <th class="n">Partitions</th>
            <th class="wide-only grow">Id</th>
          </tr>
        </thead>
        <tbody>
          {group.members.map((member) => (
            <tr key={member.id}>
              <td class="n">{member.n}</td>
              <td class="nowrap">{plain(member.client ?? '–')}</td>
              <td class="mono">{plain(member.host ?? '–')}</td>
              <td class="n">{member.partitions ?? '–'}</td>
              <td class="wide-only soft mono">{plain(member.id)}</td>
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}
