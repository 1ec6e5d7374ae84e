/** Lists, adds and deletes ACLs. */
import { useState } from 'preact/hooks';
import { Heading, RowAction, type Dialogs } from './section';
import { SelectField, TextField } from '../parts/fields';
import { ChangeDialog } from '../parts/plan';
import { Listing } from '../parts/states';
import type { Coverage, Rule } from '../server/answers';
import { plain } from '../words/plain';

export const OPERATIONS = [
  'READ',
  'WRITE',
  'CREATE',
  'DELETE',
  'ALTER',
  'DESCRIBE',
  'DESCRIBE_CONFIGS',
  'ALTER_CONFIGS',
  'CLUSTER_ACTION',
  'IDEMPOTENT_WRITE',
];
export const TYPES = ['TOPIC', 'GROUP', 'CLUSTER', 'TRANSACTIONAL_ID', 'DELEGATION_TOKEN', 'USER'];

export const words = (constant: string) => constant.toLowerCase().replaceAll('_', ' ');

const resource = (rule: Rule) => `${words(rule.type)} ${plain(rule.name)}${rule.pattern === 'prefixed' ? ' (prefix)' : ''}`;

export function describe(rule: Rule): string {
  const from = rule.host === '*' ? '' : ` from ${plain(rule.host)}`;
  return `${rule.allow ? 'allow' : 'deny'} ${plain(rule.user)} ${words(rule.operation)} on ${resource(rule)}${from}`;
}

export function Acls({ rules, coverage, open, close }: { rules: Rule[]; coverage: Coverage } & Dialogs) {
  const remove = (rule: Rule) =>
    open(<ChangeDialog title="Delete an ACL" verb="Delete ACL" ask={{ kind: 'delete-acl', ...rule }} close={close} />);
  return (
    <>
      <Heading title="ACLs" action="Add ACL" run={() => open(<AddAcl close={close} />)} />
      <Listing coverage={coverage} count={rules.length} none="No ACLs.">
        <div class="scroll">
          <table class="acls">
            <thead>
              <tr>
                <th>Principal</th>
                <th>Permission</th>
                <th>Resource</th>
                <th class="wide-only">Host</th>
                <td />
              </tr>
            </thead>
            <tbody>
              {rules.map((rule) => (
                <tr key={JSON.stringify(rule)}>
                  <td class="name-cell">{plain(rule.user)}</td>
                  <td>
                    {rule.allow ? 'allow' : <b>deny</b>} {words(rule.operation)}
                  </td>
                  <td class="name-cell">{resource(rule)}</td>
                  <td class="wide-only soft">{rule.host === '*' ? 'any' : plain(rule.host)}</td>
                  <td class="n">
                    <RowAction label="Delete" of={describe(rule)} run={() => remove(rule)} />
                  </td>
                </tr>
              ))}
            </tbody>
          </table>
        </div>
      </Listing>
    </>
  );
}

function AddAcl({ close }: { close: () => void }) {
  const [user, setUser] = useState('');
  const [permission, setPermission] = useState('ALLOW');
  const [operation, setOperation] = useState('READ');
  const [type, setType] = useState('TOPIC');
  const [name, setName] = useState('');
  const [pattern, setPattern] = useState('literal');
  const [host, setHost] = useState('');
  const named = type !== 'CLUSTER';
  const ask = { kind: 'add-acl', user, allow: permission === 'ALLOW', operation, type, name, pattern, host: host || '*' };
  return (
    <ChangeDialog title="Add an ACL" verb="Add ACL" ask={!user.trim() ? 'Enter a principal.' : named && !name.trim() ? 'Enter a resource name.' : ask} close={close}>
      <div class="fields">
        <TextField label="Principal" hint="alice, or * for all" value={user} set={setUser} />
        <SelectField label="Permission" options={['ALLOW', 'DENY']} value={permission} set={setPermission} />
        <SelectField label="Operation" options={[...OPERATIONS, 'ALL']} value={operation} set={setOperation} />
      </div>
      <div class="fields">
        <SelectField label="Resource type" options={TYPES} value={type} set={setType} />
        {named && <TextField label="Resource name" hint="orders, orders.* or *" value={name} set={setName} />}
        {named && <SelectField label="Pattern" options={['literal', 'prefixed']} value={pattern} set={setPattern} />}
        <TextField label="Host" hint="any" value={host} set={setHost} />
      </div>
    </ChangeDialog>
  );
}
