import { useState } from 'preact/hooks';
import type { View } from './view';
import { to } from '../route';
import { download } from '../server/call';
import { plain } from '../words/plain';

/** Saves what a search finds as a file. */
export function Export({ view }: { view: View }) {
  const [state, setState] = useState('');
  const save = async (form: 'jsonl' | 'csv') => {
    setState('Exporting…');
    try {
      await download(to('messages/export', { ...view, form }), `${view.topic}.${form}`);
      setState('');
    } catch (failure) {
      setState(failure instanceof Error ? failure.message : String(failure));
    }
  };
  return (
    <>
      <select
        class="button"
        aria-label="Export matching records"
        value=""
        onChange={(event) => {
          const form = event.currentTarget.value as 'jsonl' | 'csv';
          event.currentTarget.value = '';
          void save(form);
        }}
      >
        <option value="">Export…</option>
        <option value="jsonl">JSON lines</option>
        <option value="csv">CSV</option>
      </select>
      {state && <span role="status">{plain(state)}</span>}
    </>
  );
}
