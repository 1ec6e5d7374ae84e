/** The node wants to know who asks. */
import { useState } from 'preact/hooks';
import { goToProvider, openIdError } from '../openid';
import { Say } from '../parts/marks';
import type { Session } from '../server/answers';
import { asCallError, post, token } from '../server/call';
import { loadSession, onSignedIn } from '../session';
import { useStore } from '../store';

type Form = 'token' | 'password' | 'openid';

export function SignIn({ method, rejectedToken }: { method: Session['signIn']; rejectedToken: boolean }) {
  const both = method === 'token-or-password';
  const [form, setForm] = useState<Form>(method === 'token' || (both && rejectedToken) ? 'token' : method === 'openid' ? 'openid' : 'password');
  switch (form) {
    case 'token':
      return <WithToken rejected={rejectedToken} onPassword={both ? () => setForm('password') : undefined} />;
    case 'openid':
      return <WithProvider onPassword={() => setForm('password')} />;
    case 'password':
      return <WithPassword onToken={both ? () => setForm('token') : undefined} />;
  }
}

function WithProvider({ onPassword }: { onPassword: () => void }) {
  const error = useStore(openIdError);
  return (
    <div class="sign-in">
      <h1>Sign in</h1>
      <p>You will be redirected to your identity provider, then back to this page.</p>
      {error && (
        <p role="alert">
          <Say level="bad">{error}</Say>
        </p>
      )}
      <p class="buttons">
        <button onClick={onPassword}>Use a password</button>
        <button class="go" onClick={goToProvider} autofocus>
          Sign in with OpenID
        </button>
      </p>
    </div>
  );
}

function WithToken({ rejected, onPassword }: { rejected: boolean; onPassword?: () => void }) {
  const [typed, setTyped] = useState('');
  return (
    <form
      class="sign-in"
      onSubmit={(event) => {
        event.preventDefault();
        // The whole link will do, too.
        token.set(typed.trim().replace(/^.*#token=/, ''), true);
        void loadSession();
      }}
    >
      <h1>Sign in with a token</h1>
      <p>
        <code>millrace dev</code> prints a link to this console when it starts. Open it, or paste it here.
      </p>
      <label>
        Link or token
        <input value={typed} onInput={(e) => setTyped(e.currentTarget.value)} autocomplete="off" spellcheck={false} autofocus required />
      </label>
      {rejected && !typed && (
        <p role="alert">
          <Say level="bad">The token is wrong or has expired.</Say> Each start of the node prints a new one.
        </p>
      )}
      <p class="buttons">
        <button class="go">Open the console</button>
        {onPassword && (
          <button type="button" onClick={onPassword}>
            Use a password
          </button>
        )}
      </p>
    </form>
  );
}

function WithPassword({ onToken }: { onToken?: () => void }) {
  const [user, setUser] = useState('');
  const [password, setPassword] = useState('');
  const [state, setState] = useState({ busy: false, error: '' });
  const enter = async (event: Event) => {
    event.preventDefault();
    setState({ busy: true, error: '' });
    try {
      const answer = (await (await post('session', { user, password })).json()) as { token?: string };
      if (answer.token) token.set(answer.token, false);
      await onSignedIn();
    } catch (failure) {
      setPassword('');
      setState({ busy: false, error: asCallError(failure).message });
    }
  };
  return (
    <form class="sign-in" onSubmit={enter}>
      <h1>Sign in</h1>
      <p>Use the SCRAM user name and password of your Kafka clients.</p>
      <label>
        User
        <input
          value={user}
          onInput={(e) => setUser(e.currentTarget.value)}
          autocomplete="username"
          spellcheck={false}
          autofocus
          required
        />
      </label>
      <label>
        Password
        <input
          type="password"
          value={password}
          onInput={(e) => setPassword(e.currentTarget.value)}
          autocomplete="current-password"
          required
        />
      </label>
      {state.error && !password && (
        <p role="alert">
          <Say level="bad">{state.error}</Say>
        </p>
      )}
      <p class="buttons">
        <button class="go" disabled={state.busy}>
          {state.busy ? 'Signing in…' : 'Sign in'}
        </button>
        {onToken && (
          <button type="button" onClick={onToken}>
            Use a token
          </button>
        )}
      </p>
    </form>
  );
}
