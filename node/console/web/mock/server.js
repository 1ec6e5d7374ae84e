// The pages with answers that look real, for work on the pages alone: `npm run mock [-- STATE]`, then
// http://127.0.0.1:9293. STATE: ok, down, half, calm, empty, readonly, password.
import { createServer } from 'node:http';
import { readFileSync } from 'node:fs';
import { extname } from 'node:path';
import { fileURLToPath } from 'node:url';
import * as cluster from './cluster.js';
import * as records from './records.js';
import { plan, carryOut } from './plans.js';

const files = new URL('../../src/main/resources/io/millrace/console/web/', import.meta.url);
const TYPES = { '.html': 'text/html', '.js': 'text/javascript', '.css': 'text/css', '.svg': 'image/svg+xml' };
const CSP =
  "default-src 'none'; script-src 'self'; style-src 'self'; connect-src 'self'; img-src 'self'; frame-ancestors 'none'; base-uri 'none'; form-action 'self'; require-trusted-types-for 'script'";

const calls = (state) => ({
  session: () => cluster.session(state),
  overview: () => cluster.overview(state),
  topics: (q) => cluster.topics(state, q),
  topic: (q) => cluster.topic(q.get('name')),
  'topic/settings': () => cluster.settings(),
  'broker/settings': () => cluster.settings(),
  'topic/keys': (q) => records.hotKeys(q.get('name')),
  groups: (q) => cluster.groups(state, q),
  group: (q) => cluster.group(q.get('id')),
  brokers: () => cluster.brokers(state),
  clients: () => ({ rows: [], truncated: false, missingBrokers: [] }),
  links: () => ({ rows: [], mirrors: [] }),
  trash: () => ({ rows: [], total: 0, warnings: [] }),
  access: (q) => cluster.access(q),
  changes: (q) => cluster.changes(q),
  message: (q) => records.one(q),
  find: (q) => cluster.find(q.get('q')),
});

/** Serves a cluster in this state; port 0 takes a free one. */
export async function serve(state, port) {
  const server = createServer(answering(state));
  await new Promise((go) => server.listen(port, '127.0.0.1', go));
  return { url: `http://127.0.0.1:${server.address().port}`, close: () => (server.close(), server.closeAllConnections()) };
}

const answering = (state) => {
  const reads = calls(state);
  let signedIn = state !== 'password';
  return async (request, response) => {
    const url = new URL(request.url, 'http://127.0.0.1');
    if (!url.pathname.startsWith('/api/')) return file(url.pathname, response);
    const name = url.pathname.slice(5);
    const say = (status, answer) => {
      response.writeHead(status, { 'Content-Type': 'application/json' });
      response.end(JSON.stringify(answer));
    };
    if (request.method === 'POST') {
      let text = '';
      for await (const part of request) text += part;
      const body = JSON.parse(text || '{}');
      if (name === 'session') {
        signedIn = body.password === 'secret';
        return signedIn ? say(200, { user: body.user }) : say(401, { error: 'Wrong name or password', signIn: 'password' });
      }
      if (name === 'session/end') signedIn = false;
      if (name === 'plan') return say(200, plan(body));
      return say(200, name === 'do' ? carryOut(body) : {});
    }
    if (!signedIn) return say(401, { error: 'Sign in first', signIn: 'password' });
    if (name === 'messages') return records.search(url.searchParams, response);
    const answer = reads[name]?.(url.searchParams);
    if (!answer)
      return say(404, {
        error: `${url.searchParams.get('name') ?? url.searchParams.get('id') ?? name} does not exist, or you may not see it`,
      });
    say(200, answer);
  };
};

function file(path, response) {
  const name = /^\/[\w-]+\.(js|css|svg)$/.test(path) ? path.slice(1) : 'index.html';
  response.writeHead(200, { 'Content-Type': TYPES[extname(name)], 'Content-Security-Policy': CSP });
  response.end(readFileSync(new URL(name, files)));
}

if (process.argv[1] === fileURLToPath(import.meta.url))
  console.log((await serve(process.argv[2] ?? 'ok', Number(process.argv[3] ?? 9293))).url);
