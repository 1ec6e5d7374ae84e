// Plans of changes that nobody carries out.
let blocked = 2;

const PLANS = {
  'create-topic': (b) => ({
    title: `Create ${b.name}`,
    rows: [
      {
        what: b.name,
        now: 'nothing',
        then: `${b.partitions} partitions, ${b.replicas ?? 3} replicas`,
        means: 'Producers can write at once',
      },
    ],
    command: `millrace topic create ${b.name} -p ${b.partitions}`,
  }),
  set: (b) => ({
    title: `Set ${b.key}`,
    rows: [
      {
        what: b.key,
        now: '604800000',
        then: b.value ?? 'default',
        means: 'Kept for a shorter time.',
        loses: '8,112 records are deleted',
      },
    ],
    command: `millrace topic set ${b.topic} ${b.key}=${b.value}`,
    confirm: b.topic,
  }),
  'delete-topic': (b) => ({
    title: `Delete ${b.name}`,
    rows: [{ what: b.name, now: '20,000 records', then: 'nothing', loses: '20,000 records are deleted' }],
    command: `millrace topic delete ${b.name}`,
    confirm: b.name,
  }),
  send: (b) => ({
    title: 'Send',
    rows: [{ what: b.topic, now: '–', then: '1 more record', means: 'Readers see it at once' }],
    command: `millrace produce ${b.topic} -K :`,
  }),
  'send-back': (b) => ({
    title: 'Send back',
    rows: [
      {
        what: b.to ?? 'orders',
        now: '–',
        then: '312 more records',
        means: `Those of ${b.from} are written again; they stay there, too`,
      },
    ],
    command: `millrace topic send-back ${b.from}`,
  }),
  'reset-group': (b) => ({
    title: `Move ${b.group}`,
    rows: [
      {
        what: 'flights 1',
        now: '5396',
        then: { start: '0', end: '5539', skip: '5397' }[b.to] ?? '4884',
        ...({ skip: { loses: '1 record is never read' }, end: { loses: '143 records are never read' } }[b.to] ?? {
          means: '512 records are read again',
        }),
      },
    ],
    command: `millrace group reset ${b.group} --to-${b.to}`,
    ...(['end'].includes(b.to) && { confirm: b.group }),
    ...(blocked-- > 0 && {
      blocked: '3 members are connected: flights-1, flights-2, flights-3. Stop them first; this page notices.',
    }),
  }),
};

export const plan = (body) => ({ plan: 'p1', ...PLANS[body.kind](body) });
export const carryOut = () => ({ done: 'Done.', undo: 'millrace group reset delay-alerts --to-offset 5396' });
