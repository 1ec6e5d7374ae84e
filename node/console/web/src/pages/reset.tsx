/** Moves a group to other offsets. The plan says what is skipped, and what is read again. */
import { useState } from 'preact/hooks';
import { ChangeDialog } from '../parts/plan';
import type { Group, GroupPartition } from '../server/answers';
import { nodeNow } from '../session';
import { digits } from '../words/numbers';
import { plain } from '../words/plain';
import { fieldTime, fieldValue, zone } from '../words/time';

const TARGETS = [
  ['start', 'Earliest'],
  ['end', 'Latest'],
  ['time', 'Timestamp'],
  ['offset', 'Specific offset'],
] as const;

const HOUR_MS = 3_600_000;

export function SkipDialog({ group, partition }: { group: string; partition: GroupPartition }) {
  const ask = { kind: 'reset-group', group, to: 'skip', topic: partition.topic, partitions: [partition.partition] };
  return <ChangeDialog title={`Skip the record at ${digits(partition.committed)}`} verb="Skip 1 record" ask={ask} />;
}

export function ResetDialog({ group }: { group: Group }) {
  const committed = group.partitions.filter((p) => p.committed !== undefined);
  const topics = [...new Set(committed.map((p) => p.topic))];
  const [target, setTarget] = useState<(typeof TARGETS)[number][0]>('time');
  const [time, setTime] = useState(() => Math.floor((nodeNow() - HOUR_MS) / 60_000) * 60_000);
  const [offset, setOffset] = useState('');
  const [topic, setTopic] = useState(topics.length === 1 ? topics[0]! : '');
  const [partition, setPartition] = useState('');
  const ask = {
    kind: 'reset-group',
    group: group.id,
    to: target,
    ...(target === 'time' && { time }),
    ...(target === 'offset' && { offset }),
    ...(topic && { topic }),
    ...(topic && partition && { partitions: [Number(partition)] }),
  };
  const partitions = committed.filter((p) => p.topic === topic);
  return (
    <ChangeDialog
      title={`Reset offsets of ${plain(group.id)}`}
      verb="Reset offsets"
      ask={target === 'offset' && !offset.trim() ? 'Enter an offset.' : ask}
    >
      <div class="fields" role="radiogroup" aria-label="Reset to">
        {TARGETS.map(([value, words]) => (
          <label key={value} class="check">
            <input type="radio" name="to" value={value} checked={target === value} onChange={() => setTarget(value)} /> {words}
          </label>
        ))}
      </div>
      <div class="fields">
        {target === 'time' && (
          <label>
            Time, {zone()}
            <input
              type="datetime-local"
              value={fieldValue(time)}
              onChange={(e) => setTime(fieldTime(e.currentTarget.value) ?? time)}
            />
          </label>
        )}
        {target === 'offset' && (
          <label>
            Offset
            <input inputMode="numeric" value={offset} onInput={(e) => setOffset(e.currentTarget.value)} />
          </label>
        )}
        {topics.length > 1 && (
          <label>
            Topic
            <select value={topic} onChange={(e) => (setTopic(e.currentTarget.value), setPartition(''))}>
              <option value="">all {topics.length}</option>
              {topics.map((name) => (
                <option key={name}>{name}</option>
              ))}
            </select>
          </label>
        )}
        {partitions.length > 1 && (
          <label>
            Partitions
            <select value={partition} onChange={(e) => setPartition(e.currentTarget.value)}>
              <option value="">all {partitions.length}</option>
              {partitions.map((p) => (
                <option key={p.partition}>{p.partition}</option>
              ))}
            </select>
          </label>
        )}
      </div>
    </ChangeDialog>
  );
}
