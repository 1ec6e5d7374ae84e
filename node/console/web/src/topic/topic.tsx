/** One topic: its records, partitions and keys, groups, settings, changes. */
import { Keys } from './keys';
import { Messages } from './messages';
import { Settings } from './settings';
import { Changes } from '../pages/changes';
import { GroupTable } from '../pages/group-table';
import { Say } from '../parts/marks';
import { Answer, Listing } from '../parts/states';
import { to, toTopic } from '../route';
import type { Topic as Figures } from '../server/answers';
import { usePolled, type Polled } from '../server/query';
import { count, many, size } from '../words/numbers';
import { plain } from '../words/plain';

export function Topic({ name, tab }: { name: string; tab: string }) {
  const figures = usePolled<Figures>(to('topic', { name }));
  const groups = figures.data?.groups.length;
  const tabs = [
    ['messages', 'Messages'],
    ['keys', 'Partitions and keys'],
    ['groups', groups ? `Groups ${groups}` : 'Groups'],
    ['settings', 'Settings'],
    ['changes', 'Changes'],
  ];
  if (figures.error?.status === 404)
    return (
      <>
        <h1>{plain(name)}</h1>
        <p>
          {plain(figures.error.message)}. <a href="/topics">See all topics</a>
        </p>
      </>
    );
  return (
    <>
      <h1>{plain(name)}</h1>
      {figures.error ? (
        <p class="soft">
          <Say level="warn">The topic’s state is unknown.</Say> {plain(figures.error.message)}
        </p>
      ) : (
        <Sentence of={figures.data} />
      )}
      <nav class="tabs" aria-label="Topic">
        {tabs.map(([at, title]) => (
          <a key={at} href={toTopic(name, at)} aria-current={at === tab ? 'page' : undefined}>
            {title}
          </a>
        ))}
      </nav>
      <Tab name={name} tab={tab} figures={figures} />
    </>
  );
}

function Tab({ name, tab, figures }: { name: string; tab: string; figures: Polled<Figures> }) {
  switch (tab) {
    case 'keys':
      return <Answer of={figures}>{(topic) => <Keys topic={topic} />}</Answer>;
    case 'groups':
      return (
        <Answer of={figures}>
          {({ groups, groupsCoverage }) => (
            <Listing coverage={groupsCoverage} count={groups.length} none="No consumer groups.">
              <GroupTable groups={groups} />
            </Listing>
          )}
        </Answer>
      );
    case 'settings':
      return <Settings topic={name} />;
    case 'changes':
      return <Changes topic={name} />;
    default:
      return <Messages topic={name} details={figures.data} />;
  }
}

function Sentence({ of }: { of: Figures | undefined }) {
  if (!of) return <p class="soft">&nbsp;</p>;
  const behind = of.partitions.filter((p) => p.isr.length < p.replicas.length).length;
  const leaderless = of.partitions.filter((p) => p.leader === undefined || p.leader < 0).length;
  return (
    <p class="soft">
      {of.linkRole && (
        <>
          <a class="chip" href="/links">
            {of.linkRole}
          </a>{' '}
        </>
      )}
      {many(of.partitions.length, 'partition')}, {many(of.config?.replicas ?? of.partitions[0]?.replicas.length ?? 1, 'replica')}{' '}
      each
      {behind === 0 && leaderless === 0 && of.coverage.state === 'complete' && ', all in sync'}
      {'. '}
      {of.coverage.reason && <Say level="warn">{plain(of.coverage.reason)} </Say>}
      {leaderless > 0 && <Say level="bad">{many(leaderless, 'partition')} without a leader. </Say>}
      {behind > 0 && <Say level="warn">{many(behind, 'partition')} under-replicated. </Say>}
      {of.rate ? `${count(of.rate)} records/s. ` : of.rate === 0 ? '0 records/s. ' : ''}
      {of.remoteBytes !== undefined && `${size(of.remoteBytes)} in remote storage. `}
      {of.bytes !== undefined && size(of.bytes) + (of.remoteBytes === undefined ? '' : ' on disk')}
      {of.bytesPerDay ? `, grows by ${size(of.bytesPerDay)} a day.` : of.bytes !== undefined && '.'}
    </p>
  );
}
