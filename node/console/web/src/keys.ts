/** Keys that work on every page. Pages add their own with [onKey]. */
import { go } from './route';
import { store } from './store';

export const helpOpen = store(false);

const PAGES: Record<string, string> = { o: '/', t: '/topics', g: '/groups', b: '/brokers', a: '/access', c: '/changes' };
const own = new Map<string, () => void>();

/** Lets a page answer a key while it is shown; gives the way to take that back. */
export function onKey(key: string, action: () => void): () => void {
  own.set(key, action);
  return () => {
    if (own.get(key) === action) own.delete(key);
  };
}

export function listenToKeys(): void {
  let goes = 0;
  addEventListener('keydown', (event) => {
    const target = event.target as Element;
    if (event.ctrlKey || event.metaKey || event.altKey || event.defaultPrevented) return;
    if (target.closest?.('input, textarea, select, dialog')) return;
    const page = PAGES[event.key];
    if (event.timeStamp - goes < 1000 && page) {
      goes = 0;
      go(page);
      scrollTo(0, 0);
    } else if (event.key === 'g') goes = event.timeStamp;
    else if (event.key === '?') helpOpen.set(true);
    else if (event.key === '/') document.getElementById('find')?.focus();
    else if (own.has(event.key)) own.get(event.key)!();
    else if (event.key === 'j' || event.key === 'k') step(event.key === 'j' ? 1 : -1);
    else return;
    event.preventDefault();
  });
}

/** Moves from row to row; Enter then opens, since a row's link has the focus. */
function step(by: number): void {
  const links = [...document.querySelectorAll<HTMLElement>('main tr.row')]
    .map((row) => row.querySelector('a'))
    .filter((a) => a !== null);
  const now = links.findIndex((link) => link === document.activeElement || link.closest('tr')!.contains(document.activeElement));
  links[Math.max(0, Math.min(links.length - 1, now + by))]?.focus();
}
