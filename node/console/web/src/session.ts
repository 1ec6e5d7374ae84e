/**
 * The state of the sign-in. All data of a user lives in components below the state `signed-in`, and no module
 * caches any. Every transition leaves that state first, and aborts the requests in flight.
 */
import { go } from './route';
import type { Session } from './server/answers';
import { abortCalls, asCallError, call, onUnauthorized, post, token, type CallError } from './server/call';
import { store } from './store';

export type SignInState =
  | { is: 'loading' }
  | { is: 'unreachable'; message: string }
  | { is: 'signed-out'; method: Session['signIn']; rejectedToken: boolean }
  | { is: 'signed-in'; session: Session; key: number };

export const signInState = store<SignInState>({ is: 'loading' });

/** Set until the node confirms a sign-out, so that a reload cannot resume the session. */
const SIGNING_OUT = 'millrace-signing-out';

const TIMEOUT_MS = 20_000;

/** Tabs share the session cookie. */
const tabs = new BroadcastChannel('millrace-session');
let transitions = 0;

/** What to add to this browser's clock to have the node's. */
let ahead = 0;
export const nodeNow = (): number => Date.now() + ahead;

export function currentSession(): Session | undefined {
  const state = signInState.get();
  return state.is === 'signed-in' ? state.session : undefined;
}

function enter(state: SignInState): void {
  transitions++;
  abortCalls();
  document.title = 'Millrace';
  signInState.set(state);
}

function enterSignedOut(refusal: CallError): void {
  const rejectedToken = token.isFromLink();
  // Hidden tabs poll nothing, so they would not notice.
  if (currentSession()) tabs.postMessage(null);
  token.clear();
  localStorage.removeItem(SIGNING_OUT);
  enter({ is: 'signed-out', method: (refusal.answer.signIn as Session['signIn'] | undefined) ?? 'password', rejectedToken });
}

export function watchSession(): void {
  onUnauthorized(enterSignedOut);
  tabs.onmessage = ({ data }) => {
    // The message may arrive before the sender's write to the storage.
    if (data === SIGNING_OUT) localStorage.setItem(SIGNING_OUT, '1');
    void loadSession();
  };
  // The browser's back/forward cache keeps whole documents, which miss a later sign-out.
  addEventListener('pagehide', (event) => event.persisted && enter({ is: 'loading' }));
  addEventListener('pageshow', (event) => event.persisted && void loadSession());
}

/** Discards all data, and asks the node who is signed in. */
export async function loadSession(): Promise<void> {
  enter(signInState.get().is === 'unreachable' ? signInState.get() : { is: 'loading' });
  const key = transitions;
  const signal = AbortSignal.timeout(TIMEOUT_MS);
  try {
    if (localStorage.getItem(SIGNING_OUT)) {
      await post('session/end', {}, signal);
      token.clear();
      localStorage.removeItem(SIGNING_OUT);
    }
    const session = (await (await call('session', { signal })).json()) as Session;
    if (key !== transitions) return;
    ahead = session.now - Date.now();
    enter({ is: 'signed-in', session, key });
  } catch (failure) {
    if (key === transitions) enter({ is: 'unreachable', message: signal.aborted ? 'The request timed out.' : asCallError(failure).message });
  }
}

/** Call this when the node has accepted new credentials. */
export function onSignedIn(): Promise<void> {
  localStorage.removeItem(SIGNING_OUT);
  tabs.postMessage(null);
  return loadSession();
}

export function signOut(): Promise<void> {
  localStorage.setItem(SIGNING_OUT, '1');
  // A token belongs to one tab.
  if (!token.get()) tabs.postMessage(SIGNING_OUT);
  const loaded = loadSession();
  // The address may name the user's topics and searches.
  go('/', true);
  return loaded;
}
