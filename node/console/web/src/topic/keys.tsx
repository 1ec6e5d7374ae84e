/** How evenly records lie on partitions, which keys are to blame, and what would help. */
import { Command } from '../parts/copy';
import { Flow } from '../parts/flow';
import { Bar, Say, Units } from '../parts/marks';
import { LongBody, Row, useSight } from '../parts/rows';
import { Answer, Listing } from '../parts/states';
import { to, toTopic } from '../route';
import type { HotKeys, Topic, TopicPartition } from '../server/answers';
import { usePolled } from '../server/query';
import { bytes, digits, percent } from '../words/numbers';
import { plain } from '../words/plain';

const ROW_PX = 31;
/** From this many times the even share on, a partition is hot. */
const HOT = 1.5;

export function Keys({ topic }: { topic: Topic }) {
  const answer = usePolled<HotKeys>(to('topic/keys', { name: topic.name }), { everyMs: 5000 });
  const hot = answer.data;
  return (
    <>
      {topic.flow && <Flow flow={topic.flow} above="Produced" below="Consumed" />}
      {hot?.sentence && <p class="lead">{plain(hot.sentence)}</p>}
      {hot?.idle && <p class="lead">{hot.idle} Shares are based on stored records.</p>}
      <div class="two uneven">
        <section>
          <h2>Partitions</h2>
          <Partitions topic={topic} hot={hot} />
        </section>
        <section>
          <h2>Busiest keys</h2>
          <Answer of={answer}>
            {({ keys, coverage, accuracy }) => (
              <Listing coverage={coverage} count={keys.length} none="No key has a notable share of the recent traffic.">
                <KeyTable topic={topic.name} keys={keys} />
                <p class="soft">Shares are those of the bytes written recently. {accuracy}</p>
              </Listing>
            )}
          </Answer>
        </section>
      </div>
      {hot && hot.cures.length > 0 && <Cures cures={hot.cures} />}
    </>
  );
}

/** What came in lately says most about a partition; for a quiet topic its records do. */
function sharesOf(partitions: TopicPartition[], idle: boolean): number[] {
  const rates = partitions.map((p) => p.bytesIn ?? 0);
  const records = partitions.map((p) => Number(p.end ?? 0) - Number(p.start ?? 0));
  const values = !idle && rates.some((rate) => rate > 0) ? rates : records;
  const sum = values.reduce((a, b) => a + b, 0);
  return values.map((value) => (sum ? value / sum : 0));
}

function Partitions({ topic, hot }: { topic: Topic; hot: HotKeys | undefined }) {
  const { partitions } = topic;
  const sight = useSight(partitions.length, ROW_PX);
  const shares = sharesOf(partitions, Boolean(hot?.idle));
  // A topic that is quiet now has no shares of what comes in.
  if (hot?.partitions.some((p) => p.share > 0)) hot.partitions.forEach((p) => (shares[p.partition] = p.share));
  // A share of some partitions is no share of the topic.
  const known = partitions.every((p) => p.end !== undefined);
  const even = 1 / partitions.length;
  // The fullest bar takes the whole width.
  const scale = Math.max(...shares, even) || 1;
  const hasKeys = Boolean(hot?.keys.length);
  const keys = new Map(hot?.partitions.map((p) => [p.partition, p.keys.map((k) => plain(k.key)).join(' ')]));
  return (
    <table class="long partitions">
      <thead>
        <tr>
          <th>Partition</th>
          <th class="share">
            Share <span class="wide-only">(dashed: even)</span>
          </th>
          <th class="n wide-only">Leader</th>
          <th class="n wide-only">ISR</th>
          <th class="n">End offset</th>
          <th class="n">
            Size
            <span class="unit" />
          </th>
          {hasKeys && <th class="wide-only">Busiest keys</th>}
        </tr>
      </thead>
      <LongBody
        sight={sight}
        count={partitions.length}
        row={(i) => {
          const p = partitions[i]!;
          const share = known ? (shares[p.partition] ?? 0) : 0;
          return (
            <Row key={p.partition}>
              <td>
                <a href={toTopic(topic.name, 'messages', { q: `p:${p.partition}` })}>{p.partition}</a>
              </td>
              <td>
                <Bar share={share / scale} even={even / scale} />
                {!known ? 'unknown' : share > HOT * even ? <b>{percent(share)}</b> : percent(share)}
              </td>
              <td class="n wide-only">{p.leader === undefined || p.leader < 0 ? <Say level="bad">none</Say> : p.leader}</td>
              <td class="n wide-only">
                {p.isr.length < p.replicas.length ? (
                  <Say level="warn">{`${p.isr.length} of ${p.replicas.length}`}</Say>
                ) : (
                  `${p.isr.length} of ${p.replicas.length}`
                )}
              </td>
              <td class="n">{digits(p.end)}</td>
              <td class="n">
                <Units of={p.bytes === undefined ? undefined : bytes(p.bytes)} />
              </td>
              {hasKeys && <td class="mono wide-only">{keys.get(p.partition)}</td>}
            </Row>
          );
        }}
      />
    </table>
  );
}

function KeyTable({ topic, keys }: { topic: string; keys: HotKeys['keys'] }) {
  return (
    <table>
      <thead>
        <tr>
          <th>Key</th>
          <th class="n">Share of topic</th>
          <th class="n wide-only">Of partition</th>
          <th class="n">Partition</th>
        </tr>
      </thead>
      <tbody>
        {keys.map((key) => (
          <Row key={`${key.partition} ${key.query ?? key.key}`}>
            <td class="mono name-cell">
              {key.query ? <a href={toTopic(topic, 'messages', { q: key.query })}>{plain(key.key)}</a> : plain(key.key)}
            </td>
            <td class="n">
              {percent(key.ofTopic)} <span class="soft">± {(100 * key.ofTopicError).toFixed(1)}</span>
            </td>
            <td class="n wide-only">{percent(key.ofPartition)}</td>
            <td class="n">{key.partition}</td>
          </Row>
        ))}
      </tbody>
    </table>
  );
}

function Cures({ cures }: { cures: HotKeys['cures'] }) {
  return (
    <>
      <h2>Remedies</h2>
      <table class="cures">
        <thead>
          <tr>
            <th>Change</th>
            <th class="n">Busiest partition</th>
            <th class="grow">Trade-off</th>
          </tr>
        </thead>
        <tbody>
          {cures.map((cure) => (
            <tr key={cure.what}>
              <td class="cure">{plain(cure.what)}</td>
              <td class="n">{percent(cure.fullest)}</td>
              <td>
                {plain(cure.cost)}
                {cure.command && <Command text={cure.command} />}
              </td>
            </tr>
          ))}
        </tbody>
      </table>
    </>
  );
}
