/** The node wants to know who asks. */
import { useState } from 'preact/hooks';
import { goToProvider, openIdError } from '../openid';
import { Say } from '../parts/marks';
import { post, setToken } from '../server/call';
import { loadSession, signIn } from '../session';
import { useStore } from '../store';

export function SignIn() {
  const way = useStore(signIn);
  const [byPassword, setByPassword] = useState(false);
  if (way === 'token') return <WithToken />;
  return way === 'openid' && !byPassword ? <WithProvider onPassword={() => setByPassword(true)} /> : <WithPassword />;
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

function WithToken() {
  const [token, setTyped] = useState('');
  return (
    <form
      class="sign-in"
      onSubmit={(event) => {
        event.preventDefault();
        // The whole link will do, too.
        setToken(token.trim().replace(/^.*#token=/, ''));
        void loadSession();
      }}
    >
      <h1>Sign in with a token</h1>
      <p>
        <code>millrace dev</code> prints a link to this console when it starts. Open it, or paste it here.
      </p>
      <label>
        Link or token
        <input value={token} onInput={(e) => setTyped(e.currentTarget.value)} autocomplete="off" spellcheck={false} autofocus />
      </label>
      <p class="buttons">
        <button class="go" disabled={!token.trim()}>
          Open the console
        </button>
      </p>
    </form>
  );
}

function WithPassword() {
  const [user, setUser] = useState('');
  const [password, setPassword] = useState('');
  const [state, setState] = useState({ busy: false, error: '' });
  const enter = async (event: Event) => {
    event.preventDefault();
    setState({ busy: true, error: '' });
    try {
      const { token } = (await (await post('session', { user, password })).json()) as { token?: string };
      if (token) setToken(token);
      await loadSession();
    } catch (failure) {
      setPassword('');
      setState({ busy: false, error: failure instanceof Error ? failure.message : String(failure) });
    }
  };
  return (
    <form class="sign-in" onSubmit={enter}>
      <h1>Sign in</h1>
      <p>Use the SCRAM user name and password of your Kafka clients.</p>
      {signIn.get() === 'token-or-password' && (
        <p class="soft">
          Or open the link that <code>millrace dev</code> printed.
        </p>
      )}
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
      {state.error && (
        <p role="alert">
          <Say level="bad">{state.error}</Say>
        </p>
      )}
      <p class="buttons">
        <button class="go" disabled={state.busy}>
          Sign in
        </button>
      </p>
    </form>
  );
}
