/** Lists, sets and deletes client quotas. */
import { useState } from 'preact/hooks';
import { Heading, RowAction, type Dialogs } from './section';
import { SelectField, TextField } from '../parts/fields';
import { ChangeDialog } from '../parts/plan';
import { Listing } from '../parts/states';
import type { Access, Coverage } from '../server/answers';
import { count } from '../words/numbers';
import { plain } from '../words/plain';

type Quota = Access['quotas'][number];

const PER_IP = 'connection_creation_rate';
const KEYS = ['producer_byte_rate', 'consumer_byte_rate', 'request_percentage', 'controller_mutation_rate', PER_IP];
const NAME_HINT = 'a name, or default';

const owner = ({ user, client, address }: Quota) =>
  plain([user && `user ${user}`, client && `client ${client}`, address && `IP ${address}`].filter(Boolean).join(', '));

export function Quotas({ quotas, coverage, open, close }: { quotas: Quota[]; coverage: Coverage } & Dialogs) {
  const edit = (quota?: Quota) => open(<QuotaDialog existing={quota} close={close} />);
  const remove = ({ entity, key }: Quota) =>
    open(<ChangeDialog title="Delete a quota" verb="Delete quota" ask={{ kind: 'set-quota', entity, key, value: null }} close={close} />);
  return (
    <section>
      <Heading title="Quotas" action="Add quota" run={() => edit()} />
      <Listing coverage={coverage} count={quotas.length} none="No quotas.">
        <div class="scroll">
          <table>
            <tbody>
              {quotas.map((quota, i) => (
                <tr key={i}>
                  <td class="name-cell">{owner(quota)}</td>
                  <td class="soft mono name-cell">{plain(quota.key)}</td>
                  <td class="n">{count(quota.value)}</td>
                  <td class="n row-actions">
                    {quota.entity && <RowAction label="Edit" of={`quota of ${owner(quota)}`} run={() => edit(quota)} />}
                    {quota.entity && <RowAction label="Delete" of={`quota of ${owner(quota)}`} run={() => remove(quota)} />}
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

function QuotaDialog({ existing, close }: { existing?: Quota; close: () => void }) {
  const [key, setKey] = useState(existing?.key ?? KEYS[0]!);
  const [user, setUser] = useState('');
  const [client, setClient] = useState('');
  const [ip, setIp] = useState('');
  const [value, setValue] = useState(String(existing?.value ?? ''));
  const names = Object.entries(key === PER_IP ? { ip } : { user, client });
  const entity = existing?.entity ?? names.filter(([, name]) => name.trim()).flat();
  return (
    <ChangeDialog
      title={existing ? `Quota of ${owner(existing)}` : 'Add a quota'}
      verb="Set quota"
      ask={!value.trim() ? 'Enter a limit.' : !entity.length ? 'Enter a name or an address.' : { kind: 'set-quota', entity, key, value }}
      close={close}
    >
      <div class="fields">
        {!existing && <SelectField label="Quota" options={KEYS} value={key} set={setKey} />}
        <TextField label="Limit" hint={key.endsWith('_byte_rate') ? '10MB' : '50'} value={value} set={setValue} />
      </div>
      {!existing && (
        <div class="fields">
          {key === PER_IP ? (
            <TextField label="IP address" hint="an address, or default" value={ip} set={setIp} />
          ) : (
            <>
              <TextField label="User name" hint={NAME_HINT} value={user} set={setUser} />
              <TextField label="Client id" hint={NAME_HINT} value={client} set={setClient} />
            </>
          )}
        </div>
      )}
    </ChangeDialog>
  );
}
