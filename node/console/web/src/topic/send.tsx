/** Records written by hand: a new one, the open one again, and dead letters back to their topic. */
import { useState } from 'preact/hooks';
import { draftOf, EMPTY, requestOf, type Draft, type StoredDraft } from './draft';
import { RecordEditor } from './record-editor';
import { Bounds } from './search-results';
import { isFiltered, type View } from './view';
import { ChangeDialog } from '../parts/plan';
import { Answer } from '../parts/states';
import { to } from '../route';
import { usePolled } from '../server/query';
import { plain } from '../words/plain';

/** @param at the record that is sent again, `P.OFFSET`; null for a new one */
export function SendDialog({ topic, at }: { topic: string; at: string | null }) {
  const original = usePolled<{ draft: StoredDraft }>(at && to('message', { topic, at, draft: 1 }), { everyMs: 0 });
  const [target, setTarget] = useState(topic);
  const [edited, setEdited] = useState<Draft | undefined>(at ? undefined : EMPTY);
  const draft = edited ?? (original.data && draftOf(original.data.draft));
  const ask = () => {
    if (!draft) return 'The record is not loaded.';
    if (!target.trim()) return 'Enter a topic.';
    if (!at && !draft.value.edited) return 'Enter a value, or select the tombstone.';
    const fields = requestOf(draft);
    return fields ? { kind: 'send', topic: target, ...(at && { from: { topic, at } }), ...fields } : 'Correct the invalid hex.';
  };
  return (
    <ChangeDialog
      title={at ? `Resend: partition ${at.replace('.', ', offset ')}` : 'Send a record'}
      verb="Send 1 record"
      ask={ask()}
    >
      <div class="fields">
        <label>
          Topic
          <input value={target} onInput={(e) => setTarget(e.currentTarget.value)} spellcheck={false} />
        </label>
        {draft ? <RecordEditor draft={draft} change={setEdited} focus={!at} /> : <Answer of={original}>{() => null}</Answer>}
      </div>
    </ChangeDialog>
  );
}

export function SendBack({ view }: { view: View }) {
  const [target, setTarget] = useState('');
  const { topic, q, from, at, order } = view;
  const selection = { ...(q && { q }), ...(from !== null && { since: from }), ...(at && { at, order }) };
  return (
    <ChangeDialog
      title={`Send the records of ${topic} back`}
      verb="Send back"
      ask={{ kind: 'send-back', from: topic, ...(target.trim() && { to: target }), ...selection }}
    >
      {isFiltered(view) && (
        <p>
          Only the records of this view are sent. {q && `Matching ${plain(q)}. `}
          <Bounds view={view} />
        </p>
      )}
      <div class="fields">
        <label>
          Target topic
          <input
            value={target}
            placeholder="the original topic"
            onInput={(e) => setTarget(e.currentTarget.value)}
            spellcheck={false}
          />
        </label>
      </div>
    </ChangeDialog>
  );
}
