/** Which page an address means. */
import { useEffect } from 'preact/hooks';
import { usePlace } from '../route';
import { Access } from './access';
import { BrokerSettings } from './broker-settings';
import { Brokers } from './brokers';
import { Changes } from './changes';
import { Clients } from './clients';
import { Group } from './group';
import { Groups } from './groups';
import { Links } from './links';
import { Overview } from './overview';
import { Topics } from './topics';
import { Trash } from './trash';
import { Topic } from '../topic/topic';

export function Page() {
  const { path, query } = usePlace();
  useEffect(() => {
    document.title = path.length ? `${path[0] === 'topics' && path[1] ? path[1] : path[0]} · Millrace` : 'Millrace';
  }, [path.join('/')]);
  switch (path[0]) {
    case undefined:
      return <Overview />;
    case 'topics':
      return path[1] ? <Topic key={path[1]} name={path[1]} tab={path[2] ?? 'messages'} /> : <Topics />;
    case 'groups':
      return query.has('g') ? <Group id={query.get('g')!} key={query.get('g')} /> : <Groups />;
    case 'brokers':
      return query.has('settings') ? <BrokerSettings id={query.get('settings')!} key={query.get('settings')} /> : <Brokers />;
    case 'clients':
      return <Clients />;
    case 'links':
      return <Links />;
    case 'trash':
      return <Trash />;
    case 'access':
      return <Access />;
    case 'changes':
      return <Changes />;
    default:
      return (
        <>
          <h1>Page not found</h1>
          <p>
            <a href="/">Go to the overview</a>
          </p>
        </>
      );
  }
}
