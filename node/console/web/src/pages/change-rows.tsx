import { Listing } from '../parts/states';
import type { Change, Coverage } from '../server/answers';
import { plain } from '../words/plain';
import { moment, zone } from '../words/time';

/** Who changed what, newest first. @param short for the changes of today, without the client address */
export function ChangeRows({ changes, coverage, short }: { changes: Change[]; coverage: Coverage; short?: boolean }) {
  return (
    <Listing coverage={coverage} count={changes.length} none={short ? 'No changes today.' : 'No changes found in the audit log.'}>
      <ChangeTable changes={changes} short={short} />
    </Listing>
  );
}

function ChangeTable({ changes, short }: { changes: Change[]; short?: boolean }) {
  return (
    <div class="scroll">
      <table class="changes">
        <thead class={short ? 'hidden' : undefined}>
          <tr>
            <th>Time, {zone()}</th>
            <th>User</th>
            {!short && <th class="wide-only">Client address</th>}
            <th>Change</th>
          </tr>
        </thead>
        <tbody>
          {changes.map((change, i) => (
            <tr key={`${change.at}-${i}`}>
              <td class="soft nowrap">{moment(change.at)}</td>
              <td>{plain(change.who)}</td>
              {!short && <td class="wide-only soft">{plain(change.from ?? '–')}</td>}
              <td class="grow">
                {plain(change.what)}
                {change.before !== undefined && <small class="mono">Before: {plain(change.before)}</small>}
              </td>
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}
