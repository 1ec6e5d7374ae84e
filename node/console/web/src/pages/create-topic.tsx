import { useState } from 'preact/hooks';
import { ChangeDialog } from '../parts/plan';

const KEPT = [
  ['', 'cluster default'],
  ['86400000', '1 day'],
  ['604800000', '7 days'],
  ['2592000000', '30 days'],
  ['-1', 'unlimited'],
] as const;

export function CreateTopic() {
  const [name, setName] = useState('');
  const [partitions, setPartitions] = useState('6');
  const [replicas, setReplicas] = useState('');
  const [kept, setKept] = useState('');
  const [compacted, setCompacted] = useState(false);
  const settings = {
    ...(kept && { 'retention.ms': kept }),
    ...(compacted && { 'cleanup.policy': 'compact' }),
  };
  const ask = { kind: 'create-topic', name, partitions, settings, ...(replicas.trim() && { replicas }) };
  const missing = !name.trim() ? 'Enter a name.' : !partitions.trim() && 'Enter the number of partitions.';
  return (
    <ChangeDialog title="Create a topic" verb="Create topic" ask={missing || ask}>
      <div class="fields">
        <label class="full">
          Name
          <input value={name} onInput={(e) => setName(e.currentTarget.value)} autocomplete="off" spellcheck={false} autofocus />
        </label>
        <label>
          Partitions
          <input inputMode="numeric" size={8} value={partitions} onInput={(e) => setPartitions(e.currentTarget.value)} />
        </label>
        <label>
          Replication factor
          <input
            inputMode="numeric"
            size={8}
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
