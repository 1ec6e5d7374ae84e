/** Why a group does not go on, since when, and how to move it. */
import { lag } from './group-table';
import { Failed, QueuePartitions, Waiting } from './queue';
import { ResetDialog, SkipDialog } from './reset';
import { Flow } from '../parts/flow';
import { Say } from '../parts/marks';
import { ChangeDialog } from '../parts/plan';
import { LongBody, Row, useSight } from '../parts/rows';
import { Answer, COMPLETE, Listing } from '../parts/states';
import { go, to, toRecord, toTopic, usePlace, withQuery } from '../route';
import type { Group as Figures, GroupPartition } from '../server/answers';
import { usePolled } from '../server/query';
import { digits } from '../words/numbers';
import { plain } from '../words/plain';
import { duration, moment } from '../words/time';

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
          afterwards={() => go('/groups', true)}
        />
      )}
    </>
  );
}

function Details({ id }: { id: string }) {
  const { query } = usePlace();
  const answer = usePolled<Figures>(to('group', { id }));
  const doing = query.get('do');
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
        const skipped = query.has('topic')
          ? group.partitions.find((p) => p.topic === query.get('topic') && String(p.partition) === query.get('partition'))
          : before;
        return (
          <>
            <h1>{plain(group.headline)}</h1>
            {group.kind === 'share' && <span class="chip">share group</span>}
            {group.reason && (
              <p>
                {plain(group.reason)}.{group.since !== undefined && ` Unread since ${moment(group.since)}.`}
              </p>
            )}
            {group.remedy && <p class="soft">Remedy: {plain(group.remedy)}</p>}
            {group.flow && <Flow flow={group.flow} above="Committed" below="Lag" state current={lag(group)} />}
            <div class="line actions">
              {before && (
                <a class="button go" href={recordOf(before)}>
                  See the record at {digits(before.committed)}
                </a>
              )}
              {before && (
                <a class="button" href={withQuery({ do: 'skip', topic: before.topic, partition: String(before.partition) })}>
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
            <Listing coverage={group.coverage} count={group.partitions.length} none="It has committed no offset yet.">
              {group.kind === 'share' ? <QueuePartitions partitions={group.partitions} /> : <Partitions group={group} stuck={before} />}
            </Listing>
            <Waiting rows={group.waiting ?? []} />
            <Failed rows={group.failed ?? []} />
            <h2>Members</h2>
            <Listing coverage={COMPLETE} count={group.members.length} none="No active members.">
              <Members group={group} />
            </Listing>
            {doing === 'reset' && <ResetDialog group={group} />}
            {doing === 'skip' && skipped && <SkipDialog group={group.id} partition={skipped} />}
          </>
        );
      }}
    </Answer>
  );
}

/** The partition with the oldest unread record, if the group is stuck or stopped. Only a stopped group can skip it. */
function standsBefore(group: Figures): GroupPartition | undefined {
  if (group.kind === 'share' || (!group.reason && group.members.length > 0)) return undefined;
  const behind = group.partitions.filter((p) => p.committed !== undefined && p.behind !== undefined && p.behind !== '0' && !Number(p.expired));
  return behind.reduce<GroupPartition | undefined>((a, b) => (a && (a.behindMs ?? 0) >= (b.behindMs ?? 0) ? a : b), undefined);
}

const recordOf = (p: GroupPartition) => toRecord(p.topic, `${p.partition}.${p.committed}`);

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
        </tr>
      </thead>
      <LongBody
        sight={sight}
        count={partitions.length}
        row={(i) => {
          const p = partitions[i]!;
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
              <td class="name-cell">{plain(member.client ?? '–')}</td>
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
