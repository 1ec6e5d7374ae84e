/** The plan of a failover. It is requested only while it is shown, because it asks every broker. */
import { useState } from 'preact/hooks';
import { Command } from '../parts/copy';
import { Say } from '../parts/marks';
import { Answer } from '../parts/states';
import { to } from '../route';
import { usePolled } from '../server/query';
import { many } from '../words/numbers';
import { plain } from '../words/plain';
import { rpo } from './rpo';

interface Assessment {
  sourceReachable: boolean;
  lag?: number;
  lastKnownLag: number;
  rpoMs?: number;
  atomicity: string;
}

interface Plan {
  assessment?: Assessment;
  warnings: string[];
  command: string;
}

export function FailoverPlan({ link }: { link: string }) {
  const [open, setOpen] = useState(false);
  return (
    <details onToggle={(event) => setOpen(event.currentTarget.open)}>
      <summary>If you fail over now</summary>
      {open && <Answers link={link} />}
    </details>
  );
}

function Answers({ link }: { link: string }) {
  return (
    <Answer of={usePolled<Plan>(to('links', { failover: link }), { everyMs: 10_000 })}>
      {({ assessment, warnings, command }) => (
        <>
          <dl class="failover">
            {assessment && (
              <>
                <dt>Is the source reachable?</dt>
                <dd>{assessment.sourceReachable ? 'Yes, so a planned switch can avoid the loss.' : <Say level="warn">No</Say>}</dd>
                <dt>How much is lost?</dt>
                <dd>{loss(assessment)}</dd>
                <dt>Are transactions whole?</dt>
                <dd>{assessment.atomicity === 'whole transactions' ? 'Yes' : <Say level="warn">No, {plain(assessment.atomicity)}</Say>}</dd>
              </>
            )}
            <dt>What is missing or at risk?</dt>
            <dd>{warnings.length ? warnings.map((text) => <p key={text}>{plain(text)}</p>) : 'Nothing was found.'}</dd>
          </dl>
          <Command text={command} />
        </>
      )}
    </Answer>
  );
}

function loss({ lag, lastKnownLag, rpoMs }: Assessment): string {
  const offsets = lag === undefined ? `Unknown, at least ${many(lastKnownLag, 'offset')}` : many(lag, 'offset');
  return `${offsets}. RPO ${rpo(rpoMs)}.`;
}
