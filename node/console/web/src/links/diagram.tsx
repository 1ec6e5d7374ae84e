/** The two clusters of a link, with an arrow from the primary to the mirror. */
import { plain } from '../words/plain';

const COPYING = ['MIRRORING', 'PROMOTING', 'REVERSING', 'CANCELLING', 'PRIMARY'];

export interface DiagramProps {
  remote: string;
  /** Of the link, in the cluster that has reported it. */
  state: string;
  /** Whether this cluster is the source. */
  outgoing: boolean;
  troubled: boolean;
  caption: string;
}

export function Diagram({ remote, state, outgoing, troubled, caption }: DiagramProps) {
  const copying = COPYING.includes(state);
  const target = ['FAILED_OVER', 'STOPPED', 'FENCED', 'DEMOTED'].includes(state) ? 'former primary' : 'mirror, read-only';
  const other = plain(remote) || 'Remote cluster';
  const [from, to] = outgoing ? ['This cluster', other] : [other, 'This cluster'];
  const label = copying ? caption : 'not copying';
  return (
    <div class="link-diagram" role="img" aria-label={`From ${from} to ${to}: ${label}`}>
      <div class={outgoing ? 'site here' : 'site'}>
        <b>{from}</b>
        <small>source</small>
      </div>
      <div class={copying && !troubled ? 'arrow' : 'arrow broken'}>{label}</div>
      <div class={outgoing ? 'site' : 'site here'}>
        <b>{to}</b>
        <small>{target}</small>
      </div>
    </div>
  );
}
