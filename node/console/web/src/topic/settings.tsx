/** A topic's settings, and the actions that empty or delete it. */
import { ChangeDialog } from '../parts/plan';
import { SettingsTable } from '../parts/settings';
import { to, usePlace, withQuery } from '../route';

export function Settings({ topic: name }: { topic: string }) {
  const doing = usePlace().query.get('do');
  return (
    <>
      <SettingsTable call={to('topic/settings', { name })} own="topic" request={{ kind: 'set', topic: name }}>
        <a class="button right" href={withQuery({ do: 'empty' })}>
          Empty topic…
        </a>
        <a class="button" href={withQuery({ do: 'delete' })}>
          Delete topic…
        </a>
      </SettingsTable>
      {doing === 'empty' && <ChangeDialog title={`Empty ${name}`} verb="Empty topic" ask={{ kind: 'empty-topic', name }} />}
      {doing === 'delete' && <ChangeDialog title={`Delete ${name}`} verb="Delete topic" ask={{ kind: 'delete-topic', name }} />}
    </>
  );
}
