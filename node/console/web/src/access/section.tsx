/** The parts that the ACL, user and quota lists share. */
import type { ComponentChildren } from 'preact';

/** Shows a dialog. */
export interface Dialogs {
  open: (dialog: ComponentChildren) => void;
  close: () => void;
}

export function Heading({ title, action, run }: { title: string; action: string; run: () => void }) {
  return (
    <div class="line heading">
      <h2>{title}</h2>
      <button class="right" onClick={run}>
        {action}…
      </button>
    </div>
  );
}

/** @param of names the row for screen readers */
export function RowAction({ label, of, run }: { label: string; of: string; run: () => void }) {
  return (
    <button class="text row-action" aria-label={`${label} ${of}`} onClick={run}>
      {label}…
    </button>
  );
}
