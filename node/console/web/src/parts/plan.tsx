/** A change: its plan first (now, then, what it means), the same as a command, then the button. */
import type { ComponentChildren } from 'preact';
import { useEffect, useLayoutEffect, useRef, useState } from 'preact/hooks';
import type { Done, Plan } from '../server/answers';
import { lines, post } from '../server/call';
import { session } from '../session';
import { useStore } from '../store';
import { count } from '../words/numbers';
import { plain } from '../words/plain';
import { Command } from './copy';
import { Say } from './marks';

export interface ChangeProps {
  title: string;
  /** What the button says: "Reset offsets". */
  verb: string;
  /** The question for the node; null while the form lacks something. */
  ask: Record<string, unknown> | null;
  close: () => void;
  /** Replaces `close` once the change is applied. */
  afterwards?: () => void;
  children?: ComponentChildren;
}

export function ChangeDialog({ title, verb, ask, close, afterwards = close, children }: ChangeProps) {
  const dialog = useRef<HTMLDialogElement>(null);
  const { plan, error, forget } = usePlan(ask);
  const [typed, setTyped] = useState('');
  // Consent belongs to one plan: a new preview may have other risks.
  const [acceptedPlan, setAcceptedPlan] = useState<string>();
  const [state, setState] = useState<{ busy?: boolean; progress?: string; done?: Done; error?: string }>({});
  const who = useStore(session);
  // At once: who types right after the click types into the dialog.
  useLayoutEffect(() => dialog.current!.showModal(), []);

  const reason = who?.readOnly ? 'This console is read-only.' : plan?.blocked;
  const risks = plan?.review?.risks ?? [];
  const accept = [...new Set(risks.filter((risk) => risk.consent_required).map((risk) => risk.kind))];
  const accepted = accept.length === 0 || acceptedPlan === plan?.plan;
  const ready = plan && !reason && accepted && !state.busy && (!plan.confirm || typed === plan.confirm);
  const run = async (event: Event) => {
    event.preventDefault();
    if (!ready) return;
    setState({ busy: true });
    try {
      for await (const line of lines<Done>(await post('do', { plan: plan.plan, confirm: plan.confirm && typed, accept }))) {
        if (line.error) throw new Error(line.error);
        if (line.progress) setState({ busy: true, progress: `${count(line.progress.done)} of ${count(line.progress.total)}` });
        if (line.done) setState({ done: { ...line, undo: line.undo ?? risks.find((risk) => risk.undo)?.undo ?? undefined } });
      }
    } catch (failure) {
      setState({ error: failure instanceof Error ? failure.message : String(failure) });
      forget();
    }
  };

  return (
    <dialog ref={dialog} onClose={state.done ? afterwards : close} aria-labelledby="change-title">
      <form onSubmit={run}>
        <h2 id="change-title">{title}</h2>
        {state.done ? (
          <div role="status">
            <p>{plain(state.done.done!)}</p>
            {state.done.undo && (
              <>
                <p class="soft">To undo:</p>
                <Command text={state.done.undo} />
              </>
            )}
            <p class="buttons">
              <button type="button" class="go" onClick={afterwards}>
                Close
              </button>
            </p>
          </div>
        ) : (
          <>
            {children}
            <div aria-live="polite">
              {plan && <PlanRows plan={plan} />}
              {risks.map((risk) => (
                <p>
                  <Say level="warn">{plain(`${risk.kind} (${risk.resource}): ${risk.detail}`)}</Say>
                </p>
              ))}
              {(error || state.error) && (
                <p>
                  <Say level="bad">{plain(state.error ?? error!)}</Say>
                </p>
              )}
              {reason && (
                <p>
                  <Say level="warn">{plain(reason)}</Say>
                </p>
              )}
            </div>
            {accept.length > 0 && !reason && (
              <p>
                <label>
                  <input type="checkbox" checked={accepted} onChange={() => setAcceptedPlan(accepted ? undefined : plan?.plan)} /> I accept:{' '}
                  <b>{accept.join(', ')}</b>
                </label>
              </p>
            )}
            {plan?.confirm && !reason && (
              <p>
                <label>
                  To confirm, type <b>{plain(plan.confirm)}</b>{' '}
                  <input value={typed} onInput={(e) => setTyped(e.currentTarget.value)} autocomplete="off" spellcheck={false} />
                </label>
              </p>
            )}
            <p class="buttons">
              <button class="go" disabled={!ready}>
                {state.busy ? `Working ${state.progress ?? ''}…` : `${verb} in ${plain(who?.cluster.name ?? 'this cluster')}`}
              </button>
              <button type="button" onClick={close}>
                Cancel
              </button>
            </p>
          </>
        )}
      </form>
    </dialog>
  );
}

function PlanRows({ plan }: { plan: Plan }) {
  return (
    <>
      {plan.rows.length > 0 && (
        <div class="scroll">
          <table>
            <thead>
              <tr>
                <th>Item</th>
                <th>Current</th>
                <th>New</th>
                <th>Effect</th>
              </tr>
            </thead>
            <tbody>
              {plan.rows.map((row) => (
                <tr key={row.what}>
                  <td>{plain(row.what)}</td>
                  <td class="mono">{plain(row.now ?? '–')}</td>
                  <td class="mono">{plain(row.then ?? '–')}</td>
                  <td>
                    {plain(row.means ?? '')} {row.loses && <Say level="warn">{plain(row.loses)}</Say>}
                  </td>
                </tr>
              ))}
            </tbody>
          </table>
        </div>
      )}
      {plan.command ? <Command text={plan.command} /> : <p class="soft">No command does exactly the same.</p>}
    </>
  );
}

/** Asks for a new plan with each change of the form, and again while something is in the way. */
function usePlan(ask: ChangeProps['ask']) {
  const [state, setState] = useState<{ plan?: Plan; error?: string }>({});
  const [round, again] = useState(0);
  const key = JSON.stringify(ask);
  useEffect(() => setState({}), [key]);
  useEffect(() => {
    if (!ask) return;
    const stop = new AbortController();
    const timer = setTimeout(async () => {
      try {
        setState({ plan: (await (await post('plan', ask, stop.signal)).json()) as Plan });
      } catch (failure) {
        if (!stop.signal.aborted) setState({ error: failure instanceof Error ? failure.message : String(failure) });
      }
    }, 100);
    return () => {
      clearTimeout(timer);
      stop.abort();
    };
  }, [key, round]);
  const blocked = state.plan?.blocked;
  useEffect(() => {
    if (!blocked) return;
    const timer = setTimeout(() => again((n) => n + 1), 2000);
    return () => clearTimeout(timer);
  }, [blocked, state]);
  return { ...state, forget: () => again((n) => n + 1) };
}
