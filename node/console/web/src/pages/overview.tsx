/** Is anything wrong, since when, and what to do about it. */
import { BrokerTable } from './broker-table';
import { ChangeRows } from './change-rows';
import { BehindTable } from './group-table';
import { Flow } from '../parts/flow';
import { Mark } from '../parts/marks';
import { Answer } from '../parts/states';
import { ownLink } from '../route';
import type { Overview as Figures, Trouble } from '../server/answers';
import { usePolled } from '../server/poll';
import { plain } from '../words/plain';
import { day, minutes, today } from '../words/time';

export function Overview() {
  return (
    <Answer of={usePolled<Figures>('overview')}>
      {(now) => (
        <>
          <h1>{plain(now.verdict.text)}</h1>
          {now.troubles.length > 0 && (
            <ul class="troubles">
              {now.troubles.map((trouble) => (
                <TroubleLine key={trouble.what} trouble={trouble} />
              ))}
            </ul>
          )}
          {now.flow && <Flow flow={now.flow} above="Produced" below="Consumed" />}
          <div class="two">
            <section>
              <h2>Brokers</h2>
              <BrokerTable brokers={now.brokers} short />
            </section>
            <section>
              <h2>Consumer lag</h2>
              {now.groups ? <BehindTable groups={now.groups} /> : <p class="soft">Loading consumer groups…</p>}
            </section>
          </div>
          <h2>Changes today</h2>
          <ChangeRows changes={now.changes} short />
        </>
      )}
    </Answer>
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
