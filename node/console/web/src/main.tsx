import { render } from 'preact';
import './look/frame.css';
import './look/tables.css';
import './look/parts.css';
import './look/links.css';
import './look/topic.css';
import { Frame } from './frame';
import { listenToKeys } from './keys';
import { returnFromProvider } from './openid';
import { followLinks } from './route';
import { takeToken } from './server/call';
import { loadSession, onSignedIn, watchSession } from './session';
import { applyTheme } from './theme';

applyTheme();
takeToken();
// Opening the printed link from the sign-in page changes only the fragment.
addEventListener('hashchange', () => takeToken() && void loadSession());
watchSession();
followLinks();
listenToKeys();
void returnFromProvider().then((signedIn) => (signedIn ? onSignedIn() : loadSession()));
render(<Frame />, document.body);
