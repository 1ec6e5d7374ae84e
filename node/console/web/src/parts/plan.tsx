/** A change: its plan first (now, then, what it means), the same as a command, then the button. */
import type { ComponentChildren } from 'preact';
import { useEffect, useLayoutEffect, useRef, useState } from 'preact/hooks';
import { closeDialog } from '../route';
import type { Done, Plan } from '../server/answers';
import { asCallError, lines, post, RETRY_MS, type CallError } from '../server/call';
import { currentSession } from '../session';
import { count } from '../words/numbers';
import { plain } from '../words/plain';
import { Command } from './copy';
import { Say } from './marks';
import { useOutcomes } from './outcome';

export interface ChangeProps {
  title: string;
  /** What the button says: "Reset offsets". */
  verb: string;
  /** The request for a plan, or a sentence that says what the form lacks. */
  ask: Record<string, unknown> | string;
  /** For a dialog that is not in the address. */
  close?: () => void;
  /** Replaces `close` once the change is applied. */
  afterwards?: () => void;
  children?: ComponentChildren;
}

export function ChangeDialog({ title, verb, ask, close = closeDialog, afterwards = close, children }: ChangeProps) {
  const dialog = useRef<HTMLDialogElement>(null);
  const { plan, error, renew } = usePlan(ask);
  const { report } = useOutcomes();
  const [typed, setTyped] = useState('');
  // Consent belongs to one plan: a new preview may have other risks.
  const [acceptedPlan, setAcceptedPlan] = useState<string>();
  const [progress, setProgress] = useState<string>();
  const [failure, setFailure] = useState<string>();
  const who = currentSession();
  useEffect(() => setFailure(undefined), [JSON.stringify(ask)]);
  useLayoutEffect(() => {
    // At once: who types right after the click types into the dialog.
    dialog.current!.showModal();
    // If the resource disappears, the dialog must not return with a new one of the same name.
    const address = location.href;
    return () => void (location.href === address && closeDialog());
  }, []);

  const blocked = who?.readOnly ? 'This console is read-only.' : plan?.blocked;
  const risks = plan?.review?.risks ?? [];
  const accept = [...new Set(risks.filter((risk) => risk.consent_required).map((risk) => risk.kind))];
  const accepted = accept.length === 0 || acceptedPlan === plan?.plan;

  const whyDisabled = (): string | undefined => {
    if (progress !== undefined) return 'The change is being applied.';
    if (blocked) return 'The warning above blocks this change.';
    if (typeof ask === 'string') return ask;
    if (!plan) return error ? 'The error above prevents a plan.' : 'Preparing the plan…';
    if (!accepted) return 'Accept the risks first.';
    return plan.confirm && typed.trim() !== plan.confirm.trim() ? 'Type the name to confirm.' : undefined;
  };
  const disabled = whyDisabled();

  const run = async (event: Event) => {
    event.preventDefault();
    if (disabled || !plan) return;
    setProgress('');
    setFailure(undefined);
    try {
      const { done, undo } = await apply(plan, accept, setProgress);
      if (dialog.current) afterwards();
      report({ title, text: done!, undo: undo ?? risks.find((risk) => risk.undo)?.undo ?? undefined });
    } catch (thrown) {
      const text = asCallError(thrown).message;
      // A part of the change may have been applied.
      report(dialog.current ? undefined : { title, text, failed: true });
      setFailure(text);
      setProgress(undefined);
      renew();
    }
  };

  return (
    <dialog ref={dialog} onClose={close} aria-labelledby="change-title">
      <form onSubmit={run}>
        <h2 id="change-title">{title}</h2>
        {children}
        <div aria-live="polite">
          {plan && <PlanRows plan={plan} />}
          {risks.map((risk) => (
            <p>
              <Say level="warn">{plain(`${risk.kind} (${risk.resource}): ${risk.detail}`)}</Say>
            </p>
          ))}
          {(error || failure) && (
            <p>
              <Say level="bad">{plain(error?.message ?? `The last attempt failed: ${failure}`)}</Say>
            </p>
          )}
          {blocked && (
            <p>
              <Say level="warn">{plain(blocked)}</Say>
            </p>
          )}
        </div>
        {accept.length > 0 && !blocked && (
          <p>
            <label>
              <input type="checkbox" checked={accepted} onChange={() => setAcceptedPlan(accepted ? undefined : plan?.plan)} /> I accept:{' '}
              <b>{accept.join(', ')}</b>
            </label>
          </p>
        )}
        {plan?.confirm && !blocked && (
          <p>
            <label>
              To confirm, type <b>{plain(plan.confirm)}</b>{' '}
              <input value={typed} onInput={(e) => setTyped(e.currentTarget.value)} autocomplete="off" spellcheck={false} />
            </label>
          </p>
        )}
        <p class="buttons">
          <button class="go" disabled={disabled !== undefined} aria-describedby="why-disabled">
            {progress === undefined ? `${verb} in ${plain(who?.cluster.name ?? 'this cluster')}` : `Working ${progress}…`}
          </button>
          <button type="button" onClick={close}>
            Cancel
          </button>
          <span id="why-disabled" class="soft">
            {disabled}
          </span>
        </p>
      </form>
    </dialog>
  );
}

async function apply(plan: Plan, accept: string[], onProgress: (text: string) => void): Promise<Done> {
  for await (const line of lines<Done>(await post('do', { plan: plan.plan, confirm: plan.confirm, accept }))) {
    if (line.progress) onProgress(`${count(line.progress.done)} of ${count(line.progress.total)}`);
    if (line.done) return line;
  }
  throw new Error('The connection was closed, so it is unknown whether the change was applied.');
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
  const [state, setState] = useState<{ key?: string; plan?: Plan; error?: CallError }>({});
  const [round, setRound] = useState(0);
  const key = JSON.stringify(ask);
  useEffect(() => {
    if (typeof ask === 'string') return;
    const stop = new AbortController();
    const request = async () => {
      const next = await post('plan', ask, stop.signal)
        .then(async (response) => ({ plan: (await response.json()) as Plan, error: undefined }))
        .catch((failure: unknown) => ({ plan: undefined, error: asCallError(failure) }));
      if (stop.signal.aborted) return;
      setState({ key, ...next });
      // Each refusal for lack of a permission is audited, so it is not repeated.
      if (next.plan?.blocked || (next.error && next.error.status !== 403)) timer = setTimeout(request, RETRY_MS);
    };
    let timer = setTimeout(request, 100);
    return () => {
      clearTimeout(timer);
      stop.abort();
    };
  }, [key, round]);
  const renew = () => {
    setState({});
    setRound((n) => n + 1);
  };
  return { ...(state.key === key ? state : {}), renew };
}
