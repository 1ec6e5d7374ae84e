import { Empty } from '../parts/states';
import { Command } from '../parts/copy';
import type { Change } from '../server/answers';
import { plain } from '../words/plain';
import { minutes, moment, today } from '../words/time';

/** Who changed what, newest first. @param short one line each */
export function ChangeRows({ changes, short }: { changes: Change[]; short?: boolean }) {
  if (!changes.length)
    return <Empty>{short ? 'No changes today.' : 'No changes found in the audit log.'}</Empty>;
  return (
    <div class="scroll">
      <table class="changes">
        <thead class={short ? 'hidden' : undefined}>
          <tr>
            <th>Time</th>
            <th>User</th>
            {!short && <th class="wide-only">Client address</th>}
            <th>Change</th>
          </tr>
        </thead>
        <tbody>
          {changes.map((change, i) => (
            <tr key={`${change.at}-${i}`}>
              <td class="soft nowrap">{short || today(change.at) ? minutes(change.at) : moment(change.at)}</td>
              <td>{plain(change.who)}</td>
              {!short && <td class="wide-only soft">{plain(change.from ?? '–')}</td>}
              <td class="grow">
                {plain(change.what)}
                {(change.before !== undefined || change.after !== undefined) && (
                  <span class="soft mono">
                    {' '}
                    {plain(change.before ?? 'unset')} → {plain(change.after ?? 'unset')}
                  </span>
                )}
                {!short && change.undo && (
                  <details>
                    <summary>Undo</summary>
                    <Command text={change.undo} />
                  </details>
                )}
              </td>
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}
