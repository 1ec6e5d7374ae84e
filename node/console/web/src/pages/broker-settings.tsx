import { SettingsTable } from '../parts/settings';
import { to } from '../route';
import { plain } from '../words/plain';

/** @param id of a broker, or `default` for the cluster-wide defaults */
export function BrokerSettings({ id }: { id: string }) {
  const all = id === 'default';
  return (
    <>
      <h1>{all ? 'Cluster-wide broker settings' : `Settings of broker ${plain(id)}`}</h1>
      <p class="soft">
        {all
          ? 'These apply to every broker that has no dynamic value of its own.'
          : 'Changes apply without a restart. To change a read-only setting, edit the properties file and restart the broker.'}
      </p>
      <SettingsTable call={to('broker/settings', { id })} own={all ? 'cluster' : 'broker'} request={{ kind: 'set-broker', broker: id }} />
    </>
  );
}
