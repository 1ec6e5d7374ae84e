/** Links to other clusters: state, lag, and how much a failover would lose. */
import { Command } from '../parts/copy';
import { Say } from '../parts/marks';
import { Row } from '../parts/rows';
import { Answer, Empty } from '../parts/states';
import { toTopic } from '../route';
import { usePolled } from '../server/poll';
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
  topicCount: number;
  topics: { name: string; partitions: number; failure?: string; lag?: number; rpoMs?: number }[];
}

export function Links() {
  return (
    <Answer of={usePolled<{ rows: Link[] }>('links')}>
      {({ rows }) => (
        <>
          <h1>{headline(rows)}</h1>
          {!rows.length && (
            <>
              <Empty>A link mirrors topics of another cluster with the same offsets. It is listed where the mirror is.</Empty>
              <Command text="millrace link create --help" />
            </>
          )}
          {rows.map((link) => (
            <LinkSection key={link.name} link={link} />
          ))}
        </>
      )}
    </Answer>
  );
}

function headline(links: Link[]): string {
  if (!links.length) return 'This cluster has no links.';
  const troubled = links.filter((link) => link.findings.length).length;
  if (troubled) return `${many(troubled, 'link needs', 'links need')} attention.`;
  return links.length === 1 ? 'The link is healthy.' : `All ${many(links.length, 'link')} are healthy.`;
}

const isMirror = (link: Link) => !['FAILED_OVER', 'PRIMARY', 'STOPPED', 'FENCED'].includes(link.state);
const rpo = (ms?: number) => (ms === undefined ? 'unknown' : ms < 2000 ? `${digits(ms)} ms` : duration(ms));
const lag = (records?: number) => (records === undefined ? 'unknown' : digits(records));

function LinkSection({ link }: { link: Link }) {
  return (
    <>
      <h2>{plain(link.name)}</h2>
      <p>
        <b>{link.state}</b> since {moment(link.since)}, remote {plain(link.remote)}.
        {isMirror(link) && ` Lag ${lag(link.lag)}, RPO ${rpo(link.rpoMs)}. Atomicity at a failover: ${plain(link.atomicity)}.`}
        {link.waitingFor && ` Waiting for ${plain(link.waitingFor)}.`}
      </p>
      {[...link.findings, ...link.problems].map((text) => (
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
