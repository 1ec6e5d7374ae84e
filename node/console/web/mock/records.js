// 20,000 flights as records, each in the partition where the Java client puts its key.
import { readFileSync } from 'node:fs';

const file = new URL('../../../../testing/acceptance/src/test/resources/flights-20k.json', import.meta.url);
const PARTITIONS = 6;
export const ends = Array(PARTITIONS).fill(0);

const value = (text) => ({ form: text.startsWith('{') ? 'json' : 'text', text, bytes: text.length });
const started = Date.now();
const RECORDS = JSON.parse(readFileSync(file, 'utf8')).map((flight, i, all) => {
  const partition = partitionOf(flight.origin);
  return {
    partition,
    offset: String(ends[partition]++),
    time: started - (all.length - i) * 812,
    timeOf: 'producer',
    key: value(flight.origin),
    value: value(
      i % 997 === 3
        ? `<script>alert(${i})</script>\u001b[2J`
        : JSON.stringify({ id: '9007199254740993', ...flight }).replace('"9007199254740993"', '9007199254740993'),
    ),
    headers: [
      { name: 'source', value: value('atc-feed') },
      { name: 'trace', value: value(`7f3a${i}`) },
    ],
    size: 98,
  };
});
RECORDS.reverse();

/** Kafka's murmur2. */
function partitionOf(key) {
  const d = Buffer.from(key);
  const M = 0x5bd1e995;
  let h = 0x9747b28c ^ d.length;
  let i = 0;
  for (; i + 4 <= d.length; i += 4) {
    let x = Math.imul(d.readInt32LE(i), M);
    x ^= x >>> 24;
    h = Math.imul(h, M) ^ Math.imul(x, M);
  }
  const rest = d.length - i;
  if (rest > 2) h ^= d[i + 2] << 16;
  if (rest > 1) h ^= d[i + 1] << 8;
  if (rest) h = Math.imul(h ^ d[i], M);
  h = Math.imul(h ^ (h >>> 13), M);
  return ((h ^ (h >>> 15)) & 0x7fffffff) % PARTITIONS;
}

function test(q) {
  const words = (q ?? '').trim().split(/\s+/).filter(Boolean);
  return (r) =>
    words.every((word) => {
      const [, name, rest] = /^(\w+)[:=>](.+)/.exec(word) ?? [];
      if (name === 'key') return r.key.text === rest;
      if (name === 'p') return r.partition === Number(rest);
      if (name === 'o') return r.offset === rest;
      if (name)
        return word.includes('>') ? JSON.parse(r.value.text)[name] > Number(rest) : r.value.text.includes(`"${name}":"${rest}"`);
      return (r.key.text + r.value.text).toLowerCase().includes(word.toLowerCase());
    });
}

export async function search(q, response) {
  response.writeHead(200, { 'Content-Type': 'application/jsonl' });
  const line = (answer) => response.write(`${JSON.stringify(answer)}\n`);
  const matches = test(q.get('q'));
  const limit = Number(q.get('limit') ?? 100);
  let found = 0;
  let i = Number(q.get('cursor') ?? 0);
  if (q.get('at') && !i)
    i = Math.max(
      0,
      RECORDS.findIndex((r) => `${r.partition}.${r.offset}` === q.get('at')),
    );
  if (q.get('follow')) {
    const timer = setInterval(
      () => line({ record: { ...RECORDS[i++ % RECORDS.length], time: Date.now(), offset: String(30_000 + i) } }),
      200,
    );
    response.on('close', () => clearInterval(timer));
    return;
  }
  for (; i < RECORDS.length && found < limit && !response.destroyed; i++) {
    if (matches(RECORDS[i])) {
      line({ record: RECORDS[i] });
      found++;
    }
    if (i % 1000 === 999) {
      line({ progress: { searched: i + 1, total: RECORDS.length, found } });
      await new Promise((go) => setTimeout(go, 20));
    }
  }
  line({ progress: { searched: i, total: RECORDS.length, found } });
  response.end(`${JSON.stringify({ end: i < RECORDS.length ? { cursor: String(i), reason: 'limit' } : { reason: 'end' } })}\n`);
}

export function one(q) {
  const record = RECORDS.find((r) => `${r.partition}.${r.offset}` === q.get('at'));
  if (!record) return undefined;
  if (q.has('draft')) {
    const part = ({ text = '' }) => ({ base64: Buffer.from(text).toString('base64') });
    const headers = record.headers.map(({ name, value }) => ({ name, value: part(value) }));
    return { draft: { key: part(record.key), value: part(record.value), headers } };
  }
  let { text, form } = record.value;
  const as = q.get('as');
  if (as === 'hex') [form, text] = ['hex', Buffer.from(text).toString('hex').replace(/(..)/g, '$1 ')];
  else if (form === 'json' && as !== 'text') text = text.replace(/[{,]/g, '$&\n  ').replace('}', '\n}').replace(/":/g, '": ');
  return { record: { ...record, value: { ...record.value, form: as || form, text } } };
}

export const hotKeys = () => ({
  sentence: 'Partition 1 takes 28 % where 17 % would be even, because its two busiest keys, DFW and ORD, both land there.',
  even: 1 / 6,
  partitions: [0.109, 0.277, 0.156, 0.229, 0.117, 0.112].map((share, partition) => ({
    partition,
    share,
    keys: ['CLT LGA SEA', 'DFW ORD PHX', 'LAX LAS CVG', 'ATL MSP IAH', 'STL SFO MIA', 'DTW DEN PIT'][partition]
      .split(' ')
      .map((key) => ({ key, share: 0.1 })),
  })),
  keys: [
    ['DFW', 1103, 1],
    ['ORD', 1095, 1],
    ['ATL', 846, 3],
    ['LAX', 777, 2],
    ['PHX', 633, 1],
  ].map(([key, n, partition]) => ({ key, partition, ofTopic: n / 20000, ofTopicError: 0.004, ofPartition: n / ends[partition] })),
  cures: [
    {
      what: 'Pin the 5 busiest keys to the emptiest partitions',
      fullest: 0.186,
      cost: 'All producers need the same table. Order within a key stays.',
      command: 'millrace topic hot flights --plan 5 > placement.properties',
    },
    { what: 'Spread DFW and ORD over two partitions each', fullest: 0.229, cost: 'Records of one key may be read out of order.' },
    {
      what: '12 partitions instead of 6',
      fullest: 0.158,
      cost: 'Still 1.9 times the even share. Keys change their partition once.',
    },
  ],
  accuracy: 'Key shares are estimated from a sample; ± is the margin of error at about 95 % confidence.',
});
