/** Links to other clusters: state, lag, and how much a failover would lose. */
import { Diagram } from '../links/diagram';
import { FailoverPlan } from '../links/failover';
import { lag, rpo, RpoChart, type RpoSample } from '../links/rpo';
import { Command } from '../parts/copy';
import { Say } from '../parts/marks';
import { Row } from '../parts/rows';
import { Answer, Listing } from '../parts/states';
import { toTopic } from '../route';
import type { Coverage } from '../server/answers';
import { usePolled } from '../server/query';
import { digits, many } from '../words/numbers';
import { plain } from '../words/plain';
import { duration, moment } from '../words/time';

interface Link {
  name: string;
  remote: string;
  state: string;
  since: number;
  lag?: number;
  rpoMs?: number;
  atomicity: string;
  waitingFor?: string;
  findings: string[];
  problems: string[];
  skipped: string[];
  commands: string[];
  remoteClusterId: string;
  gaps: string[];
  history: RpoSample[];
  topicCount: number;
  topics: { name: string; partitions: number; failure?: string; lag?: number; rpoMs?: number }[];
}

/** Another cluster's link to this one. */
interface Mirror {
  name: string;
  clusterId: string;
  state: string;
  lag?: number;
  rpoMs?: number;
  reportAgeMs: number;
  troubled: boolean;
  history: RpoSample[];
}

const isSame = (link: Link, mirror: Mirror) => link.name === mirror.name && link.remoteClusterId === mirror.clusterId;

export function Links() {
  return (
    <Answer of={usePolled<{ rows: Link[]; mirrors: Mirror[]; coverage: Coverage }>('links')}>
      {({ rows, mirrors, coverage }) => (
        <>
          <h1>{headline(rows, mirrors, coverage)}</h1>
          <Listing
            coverage={coverage}
            count={rows.length + mirrors.length}
            none="A link mirrors topics of another cluster with the same offsets. A link of another cluster to this one is listed until 10 minutes after its last report."
          >
            {rows.map((link) => (
              <LinkSection key={link.name} link={link} mirror={mirrors.find((mirror) => isSame(link, mirror))} />
            ))}
            {withoutLink(mirrors, rows).map((mirror) => (
              <section key={mirror.name + mirror.clusterId}>
                <h2>{plain(mirror.name)}</h2>
                <Outgoing mirror={mirror} remote={mirror.clusterId} />
              </section>
            ))}
          </Listing>
          {!rows.length && !mirrors.length && <Command text="millrace link create --help" />}
        </>
      )}
    </Answer>
  );
}

const withoutLink = (mirrors: Mirror[], links: Link[]) => mirrors.filter((mirror) => !links.some((link) => isSame(link, mirror)));

function headline(rows: Link[], mirrors: Mirror[], coverage: Coverage): string {
  const links = [
    ...rows.map((link) => link.findings.length > 0 || mirrors.some((mirror) => mirror.troubled && isSame(link, mirror))),
    ...withoutLink(mirrors, rows).map((mirror) => mirror.troubled),
  ];
  const troubled = links.filter(Boolean).length;
  if (troubled) return `${many(troubled, 'link needs', 'links need')} attention.`;
  if (coverage.state === 'failed') return 'Links';
  if (!links.length) return 'This cluster has no links.';
  return links.length === 1 ? 'The link is healthy.' : `All ${many(links.length, 'link')} are healthy.`;
}

const isMirror = (link: Link) => !['FAILED_OVER', 'PRIMARY', 'STOPPED', 'FENCED'].includes(link.state);
const isPrimary = (link: Link) => ['FAILED_OVER', 'PRIMARY', 'STOPPED'].includes(link.state);
const caption = (of: Link | Mirror) => `lag ${lag(of.lag)}, RPO ${rpo(of.rpoMs)}`;

function Outgoing({ mirror, remote }: { mirror: Mirror; remote: string }) {
  return (
    <>
      <Diagram remote={remote} state={mirror.state} outgoing troubled={mirror.troubled} caption={caption(mirror)} />
      <p>
        <Say level={mirror.troubled ? 'warn' : 'ok'}>
          The mirror reported {mirror.state} {duration(mirror.reportAgeMs)} ago. Its console shows errors and the failover plan.
        </Say>
      </p>
      <RpoChart samples={mirror.history} />
    </>
  );
}

function LinkSection({ link, mirror }: { link: Link; mirror?: Mirror }) {
  return (
    <>
      <h2>{plain(link.name)}</h2>
      <p>
        <b>{link.state}</b> since {moment(link.since)}, remote {plain(link.remote)}.
        {isMirror(link) && ` Lag ${lag(link.lag)}, RPO ${rpo(link.rpoMs)}. Atomicity at a failover: ${plain(link.atomicity)}.`}
        {link.waitingFor && ` Waiting for ${plain(link.waitingFor)}.`}
      </p>
      {mirror && isPrimary(link) ? (
        <Outgoing mirror={mirror} remote={link.remote} />
      ) : (
        <>
          <Diagram remote={link.remote} state={link.state} outgoing={isPrimary(link)} troubled={link.findings.length > 0} caption={caption(link)} />
          <RpoChart samples={link.history} />
        </>
      )}
      {[...new Set([...link.findings, ...link.problems, ...link.gaps])].map((text) => (
        <p key={text}>
          <Say level="warn">{plain(text)}</Say>
        </p>
      ))}
      {link.topics.length > 0 && <TopicTable link={link} />}
      {link.topicCount > link.topics.length && <p class="soft">and {many(link.topicCount - link.topics.length, 'more topic')}</p>}
      {link.skipped.length > 0 && (
        <details>
          <summary>Not copied ({link.skipped.length})</summary>
          {link.skipped.map((text) => (
            <p key={text}>{plain(text)}</p>
          ))}
        </details>
      )}
      {!isPrimary(link) && <FailoverPlan link={link.name} />}
      <details>
        <summary>Commands</summary>
        <p>A change shows its plan first; --execute applies it.</p>
        {link.commands.map((text) => (
          <Command key={text} text={text} />
        ))}
      </details>
    </>
  );
}

function TopicTable({ link }: { link: Link }) {
  return (
    <div class="scroll" tabIndex={0}>
      <table>
        <thead>
          <tr>
            <th class="grow">Topic</th>
            <th class="n">Partitions</th>
            <th class="n">Lag</th>
            <th class="n">RPO</th>
          </tr>
        </thead>
        <tbody>
          {link.topics.map((topic) => (
            <Row key={topic.name}>
              <td>
                <a href={toTopic(topic.name)}>{topic.name}</a> {topic.failure && <Say level="bad">Failed</Say>}
              </td>
              <td class="n">{digits(topic.partitions)}</td>
              <td class="n">{isMirror(link) ? lag(topic.lag) : '–'}</td>
              <td class="n nowrap">{isMirror(link) ? rpo(topic.rpoMs) : '–'}</td>
            </Row>
          ))}
        </tbody>
      </table>
    </div>
  );
}
