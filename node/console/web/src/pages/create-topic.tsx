import { useState } from 'preact/hooks';
import { ChangeDialog } from '../parts/plan';

const KEPT = [
  ['', 'cluster default'],
  ['86400000', '1 day'],
  ['604800000', '7 days'],
  ['2592000000', '30 days'],
  ['-1', 'unlimited'],
] as const;

export function CreateTopic({ close }: { close: () => void }) {
  const [name, setName] = useState('');
  const [partitions, setPartitions] = useState('6');
  const [replicas, setReplicas] = useState('');
  const [kept, setKept] = useState('');
  const [compacted, setCompacted] = useState(false);
  const settings = {
    ...(kept && { 'retention.ms': kept }),
    ...(compacted && { 'cleanup.policy': 'compact' }),
  };
  const ask = name && Number(partitions) > 0 && { kind: 'create-topic', name, partitions: Number(partitions), settings };
  return (
    <ChangeDialog
      title="Create a topic"
      verb="Create topic"
      ask={ask ? { ...ask, ...(replicas && { replicas: Number(replicas) }) } : null}
      close={close}
    >
      <div class="fields">
        <label class="full">
          Name
          <input value={name} onInput={(e) => setName(e.currentTarget.value)} autocomplete="off" spellcheck={false} autofocus />
        </label>
        <label>
          Partitions
          <input type="number" min="1" max="10000" value={partitions} onInput={(e) => setPartitions(e.currentTarget.value)} />
        </label>
        <label>
          Replication factor
          <input
            type="number"
            min="1"
            max="100"
            value={replicas}
            placeholder="default"
            onInput={(e) => setReplicas(e.currentTarget.value)}
          />
        </label>
        <label>
          Retention
          <select value={kept} onChange={(e) => setKept(e.currentTarget.value)}>
            {KEPT.map(([ms, words]) => (
              <option key={ms} value={ms}>
                {words}
              </option>
            ))}
          </select>
        </label>
        <label class="check">
          <input type="checkbox" checked={compacted} onChange={(e) => setCompacted(e.currentTarget.checked)} /> Compact (keep the
          latest record of each key)
        </label>
      </div>
    </ChangeDialog>
  );
}
