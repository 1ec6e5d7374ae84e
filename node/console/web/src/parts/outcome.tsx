/** The result of the last change. It outlives the dialog and the page, which may disappear with the changed resource. */
import { useQueryClient } from '@tanstack/preact-query';
import { createContext, type ComponentChildren } from 'preact';
import { useContext, useLayoutEffect, useRef, useState } from 'preact/hooks';
import { invalidate } from '../server/query';
import { plain } from '../words/plain';
import { Command } from './copy';
import { Say } from './marks';

export interface Outcome {
  title: string;
  text: string;
  failed?: boolean;
  undo?: string;
}

interface Outcomes {
  /** Grows with each change, so that data outside the query cache can be reloaded too. */
  changes: number;
  /** Reloads all data. Without an outcome, the caller shows the result itself. */
  report: (outcome?: Outcome) => void;
}

const Context = createContext<Outcomes>({ changes: 0, report: () => {} });
export const useOutcomes = () => useContext(Context);

export function OutcomeScope({ children }: { children: ComponentChildren }) {
  const client = useQueryClient();
  const [changes, setChanges] = useState(0);
  const [open, setOpen] = useState<Outcome>();
  const [undoable, setUndoable] = useState<Outcome>();
  const report = (outcome?: Outcome) => {
    invalidate(client);
    setChanges((n) => n + 1);
    if (outcome) setOpen(outcome);
  };
  const close = () => {
    if (open?.undo) setUndoable(open);
    setOpen(undefined);
  };
  return (
    <Context.Provider value={{ changes, report }}>
      {undoable && !open && (
        <aside class="undo" aria-label="Undo">
          <Result outcome={undoable} />
          <button class="text" onClick={() => setUndoable(undefined)}>
            Dismiss
          </button>
        </aside>
      )}
      {children}
      {open && <OutcomeDialog outcome={open} close={close} />}
    </Context.Provider>
  );
}

function OutcomeDialog({ outcome, close }: { outcome: Outcome; close: () => void }) {
  const dialog = useRef<HTMLDialogElement>(null);
  useLayoutEffect(() => dialog.current!.showModal(), []);
  return (
    <dialog ref={dialog} onClose={close} aria-labelledby="outcome-title">
      <h2 id="outcome-title">{outcome.title}</h2>
      <div role="status">
        <Result outcome={outcome} />
      </div>
      <p class="buttons">
        <button class="go" onClick={close} autofocus>
          Close
        </button>
      </p>
    </dialog>
  );
}

function Result({ outcome: { text, failed, undo } }: { outcome: Outcome }) {
  return (
    <>
      <p>{failed ? <Say level="bad">{plain(text)}</Say> : plain(text)}</p>
      {undo && (
        <>
          <p class="soft">To undo:</p>
          <Command text={undo} />
        </>
      )}
    </>
  );
}
