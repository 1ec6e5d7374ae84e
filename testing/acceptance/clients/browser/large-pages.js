// The pages of a cluster that ConsoleAtScale has filled.
export const PAGES = [
  '/',
  '/topics',
  '/topics/topic-00001/messages',
  '/topics/topic-00001/messages?q=key-1',
  '/topics/topic-00001/keys',
  '/topics/topic-00001/groups',
  '/topics/topic-00001/settings',
  '/groups',
  '/groups?g=group-0001',
  '/brokers',
  '/access',
  '/changes',
];
