/** Removed records and group offsets that can be restored. */
import { useState } from 'preact/hooks';
import { TextField } from '../parts/fields';
import { ChangeDialog } from '../parts/plan';
import { Answer, Listing } from '../parts/states';
import type { Coverage } from '../server/answers';
import { usePolled } from '../server/query';
import { digits, many } from '../words/numbers';
import { plain } from '../words/plain';
import { moment } from '../words/time';

interface Entry {
  id: string;
  type: 'topic' | 'group';
  name: string;
  cause: string;
  removedMs: number;
  expiresMs?: number;
  offsets: number;
  partitions: number;
}

export function Trash() {
  const [restoring, restore] = useState<Entry | null>(null);
  const [purging, purge] = useState<Entry | null>(null);
  return (
    <>
      <Answer of={usePolled<{ rows: Entry[]; total: number; coverage: Coverage }>('trash')}>
        {({ rows, total, coverage }) => (
          <>
            <h1>{total ? `${many(total, 'entry', 'entries')} can be restored.` : coverage.state === 'complete' ? 'The trash is empty.' : 'Trash'}</h1>
            <Listing coverage={coverage} count={rows.length} none="Deleted topics, removed records and overwritten group offsets appear here.">
              <Entries rows={rows} restore={restore} purge={purge} />
            </Listing>
          </>
        )}
      </Answer>
      {restoring && <Restore entry={restoring} close={() => restore(null)} />}
      {purging && (
        <ChangeDialog
          title={`Purge ${plain(purging.name)}`}
          verb="Purge"
          ask={{ kind: 'purge-trash', id: purging.id }}
          close={() => purge(null)}
        />
      )}
    </>
  );
}

function Entries({ rows, restore, purge }: { rows: Entry[]; restore: (entry: Entry) => void; purge: (entry: Entry) => void }) {
  return (
    <div class="scroll" tabIndex={0}>
      <table class="trash">
        <thead>
          <tr>
            <th class="grow">Name</th>
            <th>Cause</th>
            <th class="n wide-only">Partitions</th>
            <th class="n wide-only">Offsets</th>
            <th class="wide-only">Removed</th>
            <th class="wide-only">Expires</th>
            <th>Actions</th>
          </tr>
        </thead>
        <tbody>
          {rows.map((entry) => (
            <tr key={entry.id}>
              <td class="name-cell">
                {plain(entry.name)} <span class="soft">{entry.type}</span>
              </td>
              <td class="nowrap">{entry.cause.replace('_', ' ')}</td>
              <td class="n wide-only">{digits(entry.partitions)}</td>
              <td class="n wide-only">{entry.type === 'topic' ? digits(entry.offsets) : '–'}</td>
              <td class="nowrap wide-only">{moment(entry.removedMs)}</td>
              <td class="nowrap wide-only">{entry.expiresMs ? moment(entry.expiresMs) : 'when purged'}</td>
              <td class="nowrap row-actions">
                <button onClick={() => restore(entry)}>Restore</button> <button onClick={() => purge(entry)}>Purge</button>
              </td>
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}

function Restore({ entry, close }: { entry: Entry; close: () => void }) {
  const topic = entry.type === 'topic';
  const [name, setName] = useState(entry.cause.endsWith('deletion') ? entry.name : `${entry.name}-restored`);
  const ask = name.trim() ? { kind: 'restore-trash', id: entry.id, as: topic ? name : undefined } : 'Enter a topic name.';
  return (
    <ChangeDialog title={`Restore ${plain(entry.name)}`} verb="Restore" ask={ask} close={close}>
      {topic && <TextField label="Topic name" value={name} set={setName} />}
    </ChangeDialog>
  );
}
