/** Records written by hand: a new one, the open one again, and dead letters back to their topic. */
import { useEffect, useState } from 'preact/hooks';
import { draftOf, EMPTY, requestOf, type Draft, type StoredDraft } from './draft';
import { RecordEditor } from './record-editor';
import { ChangeDialog } from '../parts/plan';
import { Answer } from '../parts/states';
import { to } from '../route';
import { usePolled } from '../server/poll';

interface Close {
  close: () => void;
}

/** @param at the record that is sent again, `P.OFFSET`; null for a new one */
export function SendDialog({ topic, at, close }: Close & { topic: string; at: string | null }) {
  const original = usePolled<{ draft: StoredDraft }>(at && to('message', { topic, at, draft: 1 }), 0);
  const [target, setTarget] = useState(topic);
  const [edited, setEdited] = useState<Draft | undefined>(at ? undefined : EMPTY);
  const draft = edited ?? (original.data && draftOf(original.data.draft));
  const fields = draft && (at || draft.value.edited) && requestOf(draft);
  return (
    <ChangeDialog
      title={at ? `Resend: partition ${at.replace('.', ', offset ')}` : 'Send a record'}
      verb="Send 1 record"
      ask={target && fields ? { kind: 'send', topic: target, ...(at && { from: { topic, at } }), ...fields } : null}
      close={close}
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

export function SendBack({ from, q, close }: Close & { from: string; q: string | null }) {
  const [target, setTarget] = useState('');
  const [onlyFound, setOnlyFound] = useState(q !== null);
  useEffect(() => setOnlyFound(q !== null), [q]);
  return (
    <ChangeDialog
      title={`Send the records of ${from} back`}
      verb="Send back"
      ask={{ kind: 'send-back', from, ...(target && { to: target }), ...(onlyFound && q && { q }) }}
      close={close}
    >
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
        {q && (
          <label class="check">
            <input type="checkbox" checked={onlyFound} onChange={(e) => setOnlyFound(e.currentTarget.checked)} /> Only those that
            match {q}
          </label>
        )}
      </div>
    </ChangeDialog>
  );
}
