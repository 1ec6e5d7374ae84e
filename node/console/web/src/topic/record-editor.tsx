/** Form fields for the key, value and headers of a record. */
import { displayed, edit, isValid, type Draft, type Header, type Part } from './draft';

export function RecordEditor({ draft, change, focus }: { draft: Draft; change: (draft: Draft) => void; focus: boolean }) {
  const { headers } = draft;
  const replace = (index: number, ...replacement: Header[]) =>
    change({ ...draft, headers: [...headers.slice(0, index), ...replacement, ...headers.slice(index + 1)] });
  return (
    <>
      <PartField label="Key" part={draft.key} change={(key) => change({ ...draft, key })} />
      <PartField label="Value" part={draft.value} rows={5} focus={focus} change={(value) => change({ ...draft, value })} />
      {!draft.value.locked && (
        <label class="check full">
          <input
            type="checkbox"
            checked={draft.value.text === null}
            onChange={(event) => change({ ...draft, value: { text: event.currentTarget.checked ? null : '', edited: true } })}
          />{' '}
          Tombstone (null)
        </label>
      )}
      {headers.map(({ name, value }, i) => (
        <div key={i} class="header-fields" role="group" aria-label={`Header ${i + 1}`}>
          <label class="full">
            Header name
            <input
              value={name}
              disabled={!!value.locked}
              spellcheck={false}
              onInput={(event) => replace(i, { name: event.currentTarget.value, value })}
            />
          </label>
          <PartField label="Header value" part={value} change={(edited) => replace(i, { name, value: edited })} />
          <button type="button" onClick={() => replace(i)}>
            Remove
          </button>
        </div>
      ))}
      <button type="button" onClick={() => replace(headers.length, { name: '', value: { text: '' } })}>
        Add header
      </button>
    </>
  );
}

interface PartProps {
  label: string;
  part: Part;
  change: (part: Part) => void;
  rows?: number;
  focus?: boolean;
}

function PartField({ label, part, change, rows, focus }: PartProps) {
  const text = displayed(part.text);
  return (
    <label class="full">
      {label}
      {part.hex && (isValid(part) ? ' (hex)' : ' (invalid hex: use two digits per byte)')}
      <textarea
        rows={rows ?? Math.min(3, text.split('\n').length)}
        value={text}
        placeholder={part.locked ? `${part.locked}, sent unchanged` : part.text === null ? 'null' : ''}
        disabled={!!part.locked}
        aria-invalid={!isValid(part)}
        autofocus={focus}
        spellcheck={false}
        onInput={(event) => change(edit(part, event.currentTarget.value))}
      />
    </label>
  );
}
