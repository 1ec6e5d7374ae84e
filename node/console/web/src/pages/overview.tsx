/** Is anything wrong, since when, and what to do about it. */
import { BrokerTable } from './broker-table';
import { ChangeRows } from './change-rows';
import { GroupTable } from './group-table';
import { Flow } from '../parts/flow';
import { Mark } from '../parts/marks';
import { Answer, COMPLETE, Listing } from '../parts/states';
import { ownLink, to } from '../route';
import type { ClientLoad, Overview as Figures, Trouble } from '../server/answers';
import { usePolled } from '../server/query';
import { nodeNow } from '../session';
import { count, latency } from '../words/numbers';
import { plain } from '../words/plain';
import { day, minutes, startOfDay, today } from '../words/time';

export function Overview() {
  return (
    <Answer of={usePolled<Figures>(to('overview', { since: startOfDay(nodeNow()) }), { keepPrevious: true })}>
      {(now) => (
        <>
          <h1>{plain(now.verdict.text)}</h1>
          <Listing coverage={troublesCoverage(now)} count={now.troubles.length}>
            <ul class="troubles">
              {now.troubles.map((trouble) => (
                <TroubleLine key={trouble.what} trouble={trouble} />
              ))}
            </ul>
          </Listing>
          {now.load && (
            <Listing coverage={now.loadCoverage} count={1}>
              <Load load={now.load} />
            </Listing>
          )}
          {now.flow && <Flow flow={now.flow} above="Produced" below="Consumed" />}
          <div class="two">
            <section>
              <h2>Brokers</h2>
              <BrokerTable brokers={now.brokers} short />
            </section>
            <section>
              <h2>Consumer lag</h2>
              <Listing coverage={now.groupsCoverage} count={now.groups?.length ?? 0} none="No lagging groups found.">
                <GroupTable groups={now.groups ?? []} short />
              </Listing>
            </section>
          </div>
          <h2>Changes today</h2>
          <ChangeRows changes={now.changes} coverage={now.changesCoverage} short />
        </>
      )}
    </Answer>
  );
}

/** The verdict may already give the reason. */
const troublesCoverage = ({ verdict, troublesCoverage: coverage }: Figures) =>
  coverage.reason && verdict.text.includes(coverage.reason) ? COMPLETE : coverage;

function Load({ load }: { load: ClientLoad }) {
  return (
    <dl class="load">
      <div>
        <dt>Throughput</dt>
        <dd>{count(load.records)} records/s</dd>
      </div>
      <div title="Median and 99th percentile of Produce requests in the last minute">
        <dt>Produce latency</dt>
        <dd>
          p50 {latency(load.produceP50Ms)}, p99 {latency(load.produceP99Ms)}
        </dd>
      </div>
      <div title="Errors that producers and consumers received in the last minute, including those that they retried">
        <dt>Error rate</dt>
        <dd>{load.errors && load.errors < 0.1 ? '< 0.1' : count(load.errors)} errors/s</dd>
      </div>
    </dl>
  );
}

function TroubleLine({ trouble }: { trouble: Trouble }) {
  const link = ownLink(trouble.link);
  return (
    <li>
      <Mark level={trouble.level} word={trouble.level === 'bad' ? 'Down' : 'Warning'} />
      <span class="soft">
        {trouble.since ? `since ${today(trouble.since) ? minutes(trouble.since) : day(trouble.since)}` : 'now'}
      </span>
      <span>
        {plain(trouble.what)} {trouble.next && (link ? <a href={link}>{plain(trouble.next)}</a> : plain(trouble.next))}
      </span>
    </li>
  );
}
