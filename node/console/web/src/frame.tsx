/** The frame of every page: where one is, the way to the others, how old the figures are. */
import { useEffect, useRef, useState } from 'preact/hooks';
import { Find } from './find';
import { helpOpen } from './keys';
import { Page } from './pages/page';
import { SignIn } from './pages/sign-in';
import { Say } from './parts/marks';
import { OutcomeScope } from './parts/outcome';
import { Loading } from './parts/states';
import { usePlace } from './route';
import type { Session } from './server/answers';
import { answeredAt, RETRY_MS } from './server/call';
import { QueryScope } from './server/query';
import { currentSession, loadSession, nodeNow, signInState, signOut } from './session';
import { useStore } from './store';
import { switchTheme } from './theme';
import { plain } from './words/plain';
import { clock, duration, localTime, switchZone, zone } from './words/time';

const PAGES = [
  ['', 'Overview'],
  ['topics', 'Topics'],
  ['groups', 'Groups'],
  ['clients', 'Clients'],
  ['brokers', 'Brokers'],
  ['links', 'Links'],
  ['trash', 'Trash'],
  ['access', 'Access'],
  ['changes', 'Changes'],
] as const;

/** Longer than the slowest poll, which is every 10 s. */
const STALE_MS = 12_000;

export function Frame() {
  const state = useStore(signInState);
  // Redraws every time on the page.
  useStore(localTime);
  return (
    <>
      <a class="skip" href="#main">
        Skip to content
      </a>
      {state.is === 'signed-in' ? (
        <QueryScope key={state.key}>
          <Header who={state.session} />
          <OutcomeScope>
            <Main />
          </OutcomeScope>
        </QueryScope>
      ) : (
        <>
          <Header />
          <main id="main" tabIndex={-1}>
            {state.is === 'signed-out' && <SignIn method={state.method} rejectedToken={state.rejectedToken} />}
            {state.is === 'unreachable' && <Unreached attempt={state} />}
            {state.is === 'loading' && <Loading />}
          </main>
        </>
      )}
      <Foot />
      <Help />
    </>
  );
}

function Header({ who }: { who?: Session }) {
  const { path } = usePlace();
  return (
    <header class="top">
      <a class="name" href="/">
        <svg viewBox="0 0 15 14" aria-hidden="true">
          <path d="M0 6.5V3q3.7-4 7.5 0T15 3v3.5z" />
          <path d="M0 7.5V12q3.7-4 7.5 0t7.5 0V7.5z" />
        </svg>
        Millrace
        {who && <span class="where">{plain(who.cluster.name)}</span>}
        {who?.readOnly && <span class="where">read-only</span>}
      </a>
      {who && (
        <>
          <nav aria-label="Pages">
            {PAGES.map(([at, title]) => (
              <a key={at} href={`/${at}`} aria-current={(path[0] ?? '') === at ? 'page' : undefined}>
                {title}
              </a>
            ))}
          </nav>
          <Find />
          <Clock />
        </>
      )}
    </header>
  );
}

function Main() {
  const age = useAge();
  return (
    <main id="main" tabIndex={-1} class={age ? 'stale' : undefined}>
      {age > 0 && (
        <p class="note" role="status">
          <Say level="warn">No response for {duration(age)}.</Say> Showing data from {clock(nodeNow() - age)}. Retrying…
        </p>
      )}
      <Page />
    </main>
  );
}

/** How old the figures are, once that is worth a word. A hidden tab asks nothing, so its time does not count. */
function useAge(): number {
  const [age, setAge] = useState(0);
  useEffect(() => {
    const timer = setInterval(() => {
      const now = Date.now() - answeredAt.get();
      setAge(document.hidden || now < STALE_MS ? 0 : now);
    }, 1000);
    const shown = () => {
      if (!document.hidden) answeredAt.set(Math.max(answeredAt.get(), Date.now() - STALE_MS / 2));
    };
    document.addEventListener('visibilitychange', shown);
    return () => {
      clearInterval(timer);
      document.removeEventListener('visibilitychange', shown);
    };
  }, []);
  return age;
}

function Unreached({ attempt }: { attempt: { message: string } }) {
  useEffect(() => {
    const timer = setTimeout(loadSession, RETRY_MS);
    return () => clearTimeout(timer);
  }, [attempt]);
  return (
    <>
      <h1>This node is not responding.</h1>
      <p>
        <Say level="bad">{attempt.message}</Say> Retrying…
      </p>
    </>
  );
}

function Clock() {
  const answered = useStore(answeredAt);
  const local = useStore(localTime);
  return (
    <button class="text clock" onClick={switchZone} title={local ? 'Show times in UTC' : 'Show local times'}>
      {clock(answered + nodeNow() - Date.now())} {zone()}
    </button>
  );
}

function Foot() {
  const who = currentSession();
  return (
    <footer>
      {who && (
        <span>
          Millrace {who.version}, served by node {who.node}
        </span>
      )}
      {who?.user && <span>Signed in as {plain(who.user)}</span>}
      {who && who.signIn !== 'none' && who.signIn !== 'token' && (
        <button class="text" onClick={signOut}>
          Sign out
        </button>
      )}
      <button class="text" onClick={switchTheme}>
        Switch theme
      </button>
      <button class="text" onClick={() => helpOpen.set(true)}>
        Shortcuts <kbd>?</kbd>
      </button>
    </footer>
  );
}

const KEYS = [
  ['/', 'find a topic, group, key or setting'],
  ['g o', 'overview'],
  ['g t', 'topics'],
  ['g g', 'groups'],
  ['g b', 'brokers'],
  ['j k', 'next and previous row'],
  ['Enter', 'open'],
  ['s', 'resend the open record'],
  ['Esc', 'close'],
];

function Help() {
  const open = useStore(helpOpen);
  const dialog = useRef<HTMLDialogElement>(null);
  useEffect(() => {
    if (open) dialog.current!.showModal();
  }, [open]);
  return (
    <dialog ref={dialog} class="help" aria-label="Keyboard shortcuts" onClose={() => helpOpen.set(false)}>
      <form method="dialog">
        <h2>Keyboard shortcuts</h2>
        <dl>
          {KEYS.map(([key, does]) => (
            <div key={key}>
              <dt>
                <kbd>{key}</kbd>
              </dt>
              <dd>{does}</dd>
            </div>
          ))}
        </dl>
        <p class="buttons">
          <button>Close</button>
        </p>
      </form>
    </dialog>
  );
}
