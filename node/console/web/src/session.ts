/** Who looks at which cluster, through which node. */
import { call, CallError, signedOut } from './server/call';
import type { Session } from './server/answers';
import { store } from './store';

export const session = store<Session | undefined>(undefined);

/** How one signs in here, once the node has refused. */
export const signIn = store<Session['signIn']>('password');

/** Why the first call got no answer. */
export const sessionError = store<string>('');

/** What to add to this browser's clock to have the node's. */
let ahead = 0;
export const nodeNow = (): number => Date.now() + ahead;

export async function loadSession(): Promise<void> {
  try {
    const answer = (await (await call('session')).json()) as Session;
    ahead = answer.now - Date.now();
    sessionError.set('');
    signedOut.set(false);
    session.set(answer);
  } catch (failure) {
    if (failure instanceof CallError && failure.status === 401) {
      if (failure.answer.signIn) signIn.set(failure.answer.signIn as Session['signIn']);
      signedOut.set(true);
    } else {
      sessionError.set(failure instanceof Error ? failure.message : String(failure));
    }
  }
}
