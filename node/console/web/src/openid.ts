/** The way to the identity provider, and back to the page that was asked for. */
import { go, ownLink } from './route';
import { post } from './server/call';
import { store } from './store';

const ASKED_FOR = 'millrace-asked-for';

/** Why the last sign-in at the provider has failed. */
export const openIdError = store('');

const tell = (failure: unknown) => openIdError.set(failure instanceof Error ? failure.message : String(failure));

export async function goToProvider(): Promise<void> {
  openIdError.set('');
  try {
    const { url } = (await (await post('session', { openid: {} })).json()) as { url: string };
    sessionStorage.setItem(ASKED_FOR, location.pathname + location.search);
    location.assign(url);
  } catch (failure) {
    tell(failure);
  }
}

/** Gives the provider's code to the node, where this page was opened with one. Returns whether the node accepted it. */
export async function returnFromProvider(): Promise<boolean> {
  if (location.pathname !== '/signed-in') return false;
  const query = new URLSearchParams(location.search);
  go(ownLink(sessionStorage.getItem(ASKED_FOR) ?? undefined) ?? '/', true);
  sessionStorage.removeItem(ASKED_FOR);
  const code = query.get('code');
  if (code) {
    return Boolean(await post('session', { openid: { code, state: query.get('state') } }).catch(tell));
  }
  // Anybody can write a link to this page, so only a code word of it is shown.
  const word = query.get('error')?.match(/^[a-z_]{1,40}$/);
  tell(`The identity provider has refused the sign-in${word ? `: ${word[0]}` : ''}`);
  return false;
}
