/** One record whole: key, value in the form one likes, headers, whose clock its time is. */
import { useState } from 'preact/hooks';
import { Copy } from '../parts/copy';
import { Say } from '../parts/marks';
import { Answer } from '../parts/states';
import { to, toTopic, usePlace, withQuery } from '../route';
import type { RecordRow, Value } from '../server/answers';
import { usePolled } from '../server/query';
import { digits, size } from '../words/numbers';
import { plain, plainLines } from '../words/plain';
import { day, millis, zone } from '../words/time';

const FORMS = ['json', 'text', 'hex', 'avro', 'protobuf'] as const;
const NAMES: Record<string, string> = {
  json: 'JSON',
  text: 'text',
  hex: 'hex',
  avro: 'Avro',
  protobuf: 'Protobuf',
  null: 'null',
};

export function RecordPanel({ topic, at }: { topic: string; at: string }) {
  const as = usePlace().query.get('as');
  // Not in the address: who shows masked values does it himself, since each time is noted.
  const [unmask, setUnmask] = useState(false);
  const answer = usePolled<{ record: RecordRow }>(to('message', { topic, at, as, unmask: unmask ? 1 : null }), { everyMs: 0 });
  const [partition, offset] = at.split('.');
  return (
    <aside class="record" aria-label="Record">
      <div class="line">
        <h2>
          Partition {partition}, offset {digits(offset)}
        </h2>
        <a class="right" href={withQuery({ at: null, as: null })}>
          Close
        </a>
      </div>
      <Answer of={answer}>
        {({ record }) => (
          <>
            <Whole topic={topic} record={record} />
            {[record.key, record.value, ...record.headers.map((header) => header.value)].some((value) => value.masked) && (
              <p>
                <button onClick={() => setUnmask(true)}>Unmask</button>{' '}
                <span class="soft">This is recorded in the audit log.</span>
              </p>
            )}
          </>
        )}
      </Answer>
    </aside>
  );
}

function Whole({ topic, record }: { topic: string; record: RecordRow }) {
  const { key, value, headers, time, timeOf } = record;
  return (
    <>
      <div class="line">
        <a class="button" href={withQuery({ do: 'send' })}>
          Resend… <kbd>s</kbd>
        </a>
        {record.keyQuery && <a href={toTopic(topic, 'messages', { q: record.keyQuery })}>Records with this key</a>}
      </div>
      {record.transaction && (
        <p>
          <Say level="warn">Its transaction {record.transaction === 'open' ? 'is still open.' : 'was aborted.'}</Say> Consumers with
          read_committed {record.transaction === 'open' ? 'wait for its end.' : 'skip it.'}
        </p>
      )}
      <h3>Key</h3>
      <Text of={key} />
      <h3>
        Value <span class="soft">{size(value.bytes)}, as</span>
        {FORMS.map((form) => (
          <a key={form} class="soft" href={withQuery({ as: form })} aria-current={value.form === form ? 'true' : undefined}>
            {NAMES[form]}
          </a>
        ))}
        {value.text && <Copy text={value.text} />}
      </h3>
      <Text of={value} />
      {headers.length > 0 && (
        <>
          <h3>Headers</h3>
          <dl class="mono">
            {headers.map((header, i) => (
              <div key={i}>
                <dt>{plain(header.name)}</dt>
                <dd>{header.value.form === 'null' ? 'null' : plain(header.value.text ?? '')}</dd>
              </div>
            ))}
          </dl>
        </>
      )}
      <h3>Timestamp</h3>
      <p>
        {day(time)}, {millis(time)} {zone()}{' '}
        <span class="soft">{timeOf === 'broker' ? 'LogAppendTime' : 'CreateTime'}</span>
      </p>
    </>
  );
}

function Text({ of }: { of: Value }) {
  if (of.form === 'null') return <p class="soft">null</p>;
  if (!of.text) return <p class="soft">{of.masked ? 'masked' : 'empty'}</p>;
  return (
    <>
      <pre>{plainLines(of.text)}</pre>
      {of.cut && (
        <p class="soft">
          The first {size(of.text.length)} of {size(of.bytes)}. The export has all of it.
        </p>
      )}
    </>
  );
}
