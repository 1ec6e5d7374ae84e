/** Lists, adds and deletes SCRAM users, and changes their passwords. */
import { useState } from 'preact/hooks';
import { Heading, RowAction, type Dialogs } from './section';
import { SelectField, TextField } from '../parts/fields';
import { ChangeDialog } from '../parts/plan';
import { Listing } from '../parts/states';
import { withQuery } from '../route';
import type { Access, Coverage } from '../server/answers';
import { plain } from '../words/plain';

const MECHANISMS = ['SCRAM-SHA-512', 'SCRAM-SHA-256'];

export function Users({ users, coverage, open, close }: { users: Access['users']; coverage: Coverage } & Dialogs) {
  const edit = (user?: string) => open(<UserDialog existing={user} close={close} />);
  const remove = (user: string) =>
    open(<ChangeDialog title="Delete a user" verb="Delete user" ask={{ kind: 'delete-user', user: `User:${user}` }} close={close} />);
  return (
    <section>
      <Heading title="Users" action="Add user" run={() => edit()} />
      <Listing coverage={coverage} count={users.length} none="No SCRAM users.">
        <div class="scroll">
          <table>
            <tbody>
              {users.map(({ name, signIn }) => (
                <tr key={name}>
                  <td class="name-cell">
                    <a href={withQuery({ user: name })}>{plain(name)}</a>
                  </td>
                  <td class="soft wide-only">{signIn?.join(', ')}</td>
                  <td class="n row-actions">
                    <RowAction label="Change password" of={`of ${plain(name)}`} run={() => edit(name)} />
                    <RowAction label="Delete" of={`user ${plain(name)}`} run={() => remove(name)} />
                  </td>
                </tr>
              ))}
            </tbody>
          </table>
        </div>
      </Listing>
    </section>
  );
}

function UserDialog({ existing, close }: { existing?: string; close: () => void }) {
  const [user, setUser] = useState(existing ? `User:${existing}` : '');
  const [mechanism, setMechanism] = useState(MECHANISMS[0]!);
  const [password, setPassword] = useState('');
  const [repeated, setRepeated] = useState('');
  const ask = { kind: existing ? 'set-password' : 'add-user', user, mechanism, password };
  return (
    <ChangeDialog
      title={existing ? `Change the password of ${plain(existing)}` : 'Add a user'}
      verb={existing ? 'Change password' : 'Add user'}
      ask={!user.trim() ? 'Enter a user name.' : !password || password !== repeated ? 'Enter the same password twice.' : ask}
      close={close}
    >
      {!existing && (
        <div class="fields">
          <TextField label="User name" value={user} set={setUser} />
          <SelectField label="Mechanism" options={MECHANISMS} value={mechanism} set={setMechanism} />
        </div>
      )}
      <div class="fields">
        <TextField label="New password" secret value={password} set={setPassword} />
        <TextField label="Repeat password" secret value={repeated} set={setRepeated} />
      </div>
      {repeated && password !== repeated && <p class="soft">The passwords differ.</p>}
    </ChangeDialog>
  );
}
