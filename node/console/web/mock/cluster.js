// A made-up cluster around real flights.
import { ends } from './records.js';

const MINUTE = 60_000;
const now = () => Date.now();
const ago = (minutes) => now() - minutes * MINUTE;
const HOSTILE = '<img src=x onerror=alert(1)>\u001b[31m\u202e=1+1';

// Name, records/s, bytes/s, size, growth a day, partitions, slowest group, records and ms behind.
const KNOWN = [
  ['clickstream', 48210, 31.4e6, 1.92e12, 41e9, 96, 'sessions', 0, 900],
  ['search.queries', 9120, 4.1e6, 310e9, 6.2e9, 48, 'suggest', 1204, 2000],
  ['orders', 1840, 2.6e6, 288e9, 3.1e9, 24, 'billing', 0, 0],
  ['payments', 1610, 1.9e6, 201e9, 2.4e9, 24, 'ledger', 0, 0],
  ['shipments', 402, 5.4e5, 66e9, 5.1e8, 12, 'tracking', 18233, 312e3],
  ['customers.cdc', 96, 2.2e5, 51e9, 9e7, 12, 'search-index', 0, 900],
  ['flights', 1.2, 108, 1.77e6, 9.4e6, 6, 'delay-alerts', 143, 356e3],
  ['orders.dlq', 0, 0, 4.2e6, 0, 1, '', 0, 0],
  ['loyalty', 0, 0, 3.9e9, 0, 6, '', 0, 0],
];
const STUCK = 'Fails on the record at offset 5,396 of partition 1';
const rowOf = (t) =>
  t[6] && {
    id: t[6],
    state: 'Stable',
    kind: 'consumer',
    topics: [t[0]],
    behind: String(t[7]),
    behindMs: t[8],
    members: 3,
    ...(t[6] === 'delay-alerts' && { reason: STUCK, since: ago(6) }),
  };
const TOPICS = KNOWN.map((t) => ({
  name: t[0],
  internal: false,
  partitions: t[5],
  replicas: 3,
  records: t[1],
  in: t[2],
  out: t[2] * 2,
  bytes: t[3],
  bytesPerDay: t[4],
  slowest: rowOf(t) || undefined,
  notInSync: 0,
}));
for (let i = 0; TOPICS.length < 10_412; i++)
  TOPICS.push({
    name: `tenant-${String(i).padStart(5, '0')}.events`,
    internal: false,
    partitions: 3,
    replicas: 3,
    records: i % 90,
    in: (i % 90) * 210,
    out: 0,
    bytes: i * 31e4,
    bytesPerDay: i * 900,
    notInSync: 0,
  });
const GROUPS = [
  ...KNOWN.map(rowOf).filter(Boolean),
  { id: HOSTILE, state: 'Empty', kind: 'classic', topics: ['flights'], behind: '12', behindMs: 4000, members: 0 },
];

/** A wavering hour that stays the same from call to call. */
function wave(seed, size, dip = () => 1) {
  let r = seed * 9301 + 7;
  let v = 0.7;
  return Array.from({ length: 60 }, (_, i) => {
    r = (r * 9301 + 49297) % 233280;
    v += (r / 233280 - 0.5) * 0.12 + (0.7 - v) * 0.12;
    return Math.max(0, (v + 0.1 * Math.sin(i / 9 + seed)) * dip(i) * size);
  });
}
const flow = (seed, a, b, more = {}) => ({
  from: ago(60),
  stepMs: MINUTE,
  in: wave(seed, a),
  out: wave(seed + 3, b),
  unit: 'bytes',
  ...more,
});

export const session = (state) => ({
  cluster: { id: 'q1Sh-9_sTfOe', name: 'production' },
  node: 1,
  version: '0.6.0',
  signIn: state === 'password' ? 'password' : 'token',
  user: state === 'password' ? 'alice' : undefined,
  readOnly: state === 'readonly',
  now: now(),
});

export function brokers(state) {
  const down = { down: [2], half: [2, 3] }[state] ?? [];
  const rows = [
    ['a', 3471, 18.2e6, 0.61],
    ['b', 3466, 17.9e6, 0.63],
    ['c', 3475, 18.4e6, 0.84],
  ].map(([rack, leads, bytes, full], i) => ({
    id: i + 1,
    host: `kafka-${i + 1}.example.test:9092`,
    rack,
    state: down.includes(i + 1) ? 'down' : 'up',
    controller: i === 0,
    leads,
    replicas: leads * 3,
    notInSync: 0,
    disks: [{ dir: '/var/lib/millrace', used: 4e12 * full, free: 4e12 * (1 - full), fullIn: i === 2 ? 9 * 864e5 : 90 * 864e5 }],
    in: bytes,
    out: bytes * 2.3,
  }));
  return { rows, quorum: { leader: 1, voters: [1, 2, 3].map((id) => ({ id, behind: 0 })) } };
}

export function overview(state) {
  const stuck = {
    level: 'warn',
    what: 'delay-alerts stands still on flights, partition 1: it fails on the record at offset 5,396.',
    since: ago(6),
    next: 'See that record',
    link: '/topics/flights/messages?at=1.5396',
  };
  const uneven = {
    level: 'warn',
    what: 'Partition 1 of flights takes 28 % where 17 % would be even.',
    since: ago(4000),
    next: 'See its keys',
    link: '/topics/flights/keys',
  };
  const down = {
    level: 'bad',
    what: 'Broker 2 does not answer. 1,204 partitions have two replicas in sync instead of three.',
    since: ago(3),
    next: 'See the brokers',
    link: '/brokers',
  };
  const half = {
    level: 'bad',
    what: 'Brokers 2 and 3 do not answer. 3,611 partitions take no writes with acks=all.',
    since: ago(1),
    next: 'Start one of them: all goes on',
    link: '/brokers',
  };
  const quorum = {
    level: 'bad',
    what: 'The controllers have no majority. Topics, settings and access cannot be changed.',
    since: ago(1),
    next: 'See the quorum',
    link: '/brokers',
  };
  const [level, text, troubles] = {
    down: ['bad', 'Broker 2 is down. Everything is still served.', [down, stuck]],
    half: ['bad', 'Writes are refused: two of three brokers are down.', [half, quorum]],
    calm: ['ok', 'All is well.', []],
    empty: ['ok', 'All is well. There is no topic yet.', []],
  }[state] ?? ['warn', 'Everything is served. Two things need a look.', [stuck, uneven]];
  const slow = ['calm', 'empty'].includes(state) ? [] : GROUPS.filter((g) => g.behindMs > 1e4);
  return {
    verdict: { level, text },
    troubles,
    load: { records: 48_200, produceP50Ms: 0.42, produceP99Ms: 3.1, errors: 0 },
    flow: flow(4, 41.8e6, 96.3e6),
    brokers: brokers(state).rows,
    groups: slow,
    changes: state === 'empty' ? [] : CHANGES.slice(0, 3),
  };
}

export function topics(state, q) {
  const only = q.get('only');
  const rows = (state === 'empty' ? [] : TOPICS).filter(
    (t) => t.name.includes(q.get('q') ?? '') && (!only || (only === 'trouble' && t.slowest?.reason)),
  );
  const by = { rate: (t) => t.in, size: (t) => t.bytes, growth: (t) => t.bytesPerDay, lag: (t) => t.slowest?.behindMs ?? -1 }[
    q.get('by')
  ];
  rows.sort((a, b) => (by ? by(a) - by(b) : a.name < b.name ? -1 : 1) * (q.get('desc') ? -1 : 1));
  const after = Number(q.get('after') ?? 0);
  return { total: state === 'empty' ? 0 : TOPICS.length, matching: rows.length, rows: rows.slice(after, after + 200) };
}

export function topic(name) {
  const t = TOPICS.find((topic) => topic.name === name);
  if (!t) return undefined;
  const partitions = Array.from({ length: t.partitions }, (_, partition) => ({
    partition,
    leader: (partition % 3) + 1,
    replicas: [1, 2, 3],
    isr: [1, 2, 3],
    start: '0',
    end: String(ends[partition] ?? 0),
    bytes: (ends[partition] ?? 0) * 90,
    bytesIn: t.in / t.partitions,
  }));
  return {
    name,
    internal: false,
    config: { partitions: t.partitions, replicas: 3 },
    rate: t.records,
    bytes: t.bytes,
    bytesPerDay: t.bytesPerDay,
    flow: flow(2, t.in, t.out),
    partitions,
    groups: t.slowest ? [t.slowest] : [],
  };
}

export const settings = () => ({
  rows: [
    { key: 'retention.ms', value: '604800000', source: 'topic', default: '259200000', doc: 'How long records are kept.' },
    {
      key: 'cleanup.policy',
      value: 'delete',
      source: 'default',
      default: 'delete',
      doc: 'What happens to old segments: delete, compact, or both.',
    },
    {
      key: 'max.message.bytes',
      value: '1048588',
      source: 'broker',
      default: '1048588',
      doc: 'The largest batch that the topic takes.',
    },
    {
      key: 'min.insync.replicas',
      value: '2',
      source: 'cluster',
      default: '1',
      doc: 'How many replicas must have a record before acks=all is answered.',
    },
  ],
});

export function groups(state, q) {
  const rows = (state === 'empty' ? [] : GROUPS).filter(
    (g) => g.id.includes(q.get('q') ?? '') && (!q.get('only') || g.behindMs > 1e4),
  );
  return { total: state === 'empty' ? 0 : GROUPS.length, behind: 2, rows: rows.sort((a, b) => b.behindMs - a.behindMs) };
}

export function group(id) {
  const g = GROUPS.find((known) => known.id === id);
  if (!g) return undefined;
  const stuck = id === 'delay-alerts';
  return {
    ...g,
    headline: stuck ? `${id} stands still since 6 minutes` : `${id} keeps up`,
    reason: stuck
      ? 'Member 1 fetches the record at offset 5,396 of partition 1 again and again, and commits nothing. It most likely fails on that record.'
      : undefined,
    flow: {
      ...flow(9, 1.1, 0),
      out: Array.from({ length: 60 }, (_, i) => (stuck ? Math.max(0, i - 53) * 24 : 0)),
      unit: 'records',
    },
    members: g.members
      ? [1, 2, 3].map((n) => ({ n, id: `flights-${n}-7c1e`, client: `flights-${n}`, host: `10.4.2.${16 + n}`, partitions: 2 }))
      : [],
    partitions: ends.map((end, partition) => ({
      topic: g.topics[0],
      partition,
      member: g.members ? (partition >> 1) + 1 : undefined,
      committed: String(stuck && partition === 1 ? 5396 : end),
      end: String(end),
      behind: stuck && partition === 1 ? '143' : '0',
      behindMs: stuck && partition === 1 ? 356e3 : 0,
      lastCommit: stuck && partition === 1 ? ago(6) : now() - 2000,
    })),
  };
}

const RULES = [
  { user: 'User:delay-alerts', host: '*', allow: true, operation: 'READ', type: 'TOPIC', name: 'flights', pattern: 'literal' },
  { user: 'User:billing', host: '*', allow: true, operation: 'READ', type: 'TOPIC', name: 'orders', pattern: 'prefixed' },
  {
    user: 'User:*',
    host: '10.9.0.4',
    allow: false,
    operation: 'ALL',
    type: 'CLUSTER',
    name: 'kafka-cluster',
    pattern: 'literal',
  },
];
export function access(q) {
  const asked = q.get('user') && q.get('name');
  const rule = RULES.find((r) => r.user === `User:${q.get('user')}` && r.name === q.get('name'));
  return {
    ...(asked && { allowed: !!rule, rule }),
    users: ['alice', 'billing', 'delay-alerts'].map((name) => ({ name, signIn: ['SCRAM-SHA-512'] })),
    rules: RULES,
    quotas: [{ user: 'billing', key: 'consumer_byte_rate', value: 1e7 }],
  };
}

const CHANGES = [
  [51, 'ops', 'Set retention.ms of topic orders', '259200000', '604800000', 'millrace topic set orders retention.ms=259200000'],
  [210, 'deploy-bot', 'Created topic loyalty with 6 partitions'],
  [302, 'platform', 'Let user search-index read topic customers.cdc'],
  [2900, HOSTILE, `Created topic ${HOSTILE}`],
].map(([min, who, what, before, after, undo]) => ({ at: ago(min), who, from: '10.4.2.9', what, before, after, undo }));
export const changes = (q) => ({ rows: CHANGES.filter((c) => (c.what + c.who).includes(q.get('q') ?? '')) });

export function find(q) {
  const has = (name) => name.toLowerCase().includes(q.toLowerCase());
  const hits = [
    ...TOPICS.filter((t) => has(t.name))
      .map((t) => ({ kind: 'topic', name: t.name, where: `/topics/${t.name}/messages` }))
      .slice(0, 5),
    ...GROUPS.filter((g) => has(g.id)).map((g) => ({
      kind: 'group',
      name: g.id,
      where: `/groups?g=${encodeURIComponent(g.id)}`,
    })),
    { kind: 'key', name: `${q} in flights`, where: `/topics/flights/messages?q=${encodeURIComponent(`key:${q}`)}` },
  ];
  return { hits: hits.slice(0, 7) };
}
