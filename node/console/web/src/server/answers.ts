/** What the node answers. Offsets and 64-bit ids are strings, times are ms since 1970. */

export type Level = 'ok' | 'warn' | 'bad';

/** How much of the truth a list holds. `failed` may come with some rows. */
export interface Coverage {
  state: 'complete' | 'filtered' | 'cut' | 'forbidden' | 'failed';
  /** Whole sentences; present unless the list is complete. */
  reason?: string;
}

export interface Session {
  cluster: { id: string; name: string };
  node: number | string;
  version: string;
  user?: string;
  signIn: 'none' | 'token' | 'token-or-password' | 'password' | 'openid';
  readOnly: boolean;
  now: number;
}

export interface Trouble {
  level: Level;
  what: string;
  since?: number;
  next?: string;
  link?: string;
}

/** The last hour in steps; null where nothing is known. */
export interface Flow {
  from: number;
  stepMs: number;
  in: (number | null)[];
  out: (number | null)[];
  unit: 'bytes' | 'records';
}

export interface Disk {
  dir: string;
  used: number;
  free: number;
  /** Ms until it is full at this pace. */
  fullIn?: number;
}

export interface Broker {
  id: number;
  host: string;
  rack?: string;
  state: 'up' | 'fenced' | 'down' | 'stopping';
  controller?: boolean;
  leads?: number;
  replicas?: number;
  notInSync?: number;
  disks?: Disk[];
  in?: number;
  out?: number;
}

export interface GroupRow {
  id: string;
  state: string;
  kind: string;
  topics: string[];
  behind?: string;
  /** False if `behind` is only a lower bound. */
  complete?: boolean;
  expired?: string;
  behindMs?: number;
  /** When the oldest unread record arrived. */
  since?: number;
  /** There only where the group is in trouble. */
  reason?: string;
  members: number;
}

export interface Change {
  at: number;
  who: string;
  from?: string;
  what: string;
  /** The former value. */
  before?: string;
}

export interface Changes {
  rows: Change[];
  coverage: Coverage;
  /** The parameter `before` for older rows. */
  next?: number | string;
}

/** Rates are per second. A value is missing while it is unknown. */
export interface ClientLoad {
  records?: number;
  produceP50Ms?: number;
  produceP99Ms?: number;
  errors?: number;
}

export interface Overview {
  verdict: { level: Level | 'unknown'; text: string };
  troubles: Trouble[];
  troublesCoverage: Coverage;
  flow: Flow;
  load?: ClientLoad;
  loadCoverage: Coverage;
  brokers: Broker[];
  groups?: GroupRow[];
  groupsCoverage: Coverage;
  changes: Change[];
  changesCoverage: Coverage;
}

export interface TopicRow {
  name: string;
  /** Such as `mirror`. */
  linkRole?: string;
  internal?: boolean;
  partitions: number;
  replicas: number;
  /** Stored records; missing unless every leader responded. */
  count?: string;
  records?: number;
  in?: number;
  out?: number;
  bytes?: number;
  bytesPerDay?: number;
  slowest?: GroupRow;
  notInSync?: number;
}

export interface Topics {
  total: number;
  matching: number;
  rows: TopicRow[];
  coverage: Coverage;
  next?: number | string;
}

export interface TopicPartition {
  partition: number;
  leader?: number;
  replicas: number[];
  isr: number[];
  start?: string;
  end?: string;
  bytes?: number;
  bytesIn?: number;
}

export interface Topic {
  name: string;
  linkRole?: string;
  id?: string;
  internal?: boolean;
  config?: { partitions: number; replicas: number };
  rate?: number;
  bytes?: number;
  bytesPerDay?: number;
  /** Only of tiered topics. */
  remoteBytes?: number;
  flow?: Flow;
  partitions: TopicPartition[];
  /** Of the partitions’ state and figures. */
  coverage: Coverage;
  groups: GroupRow[];
  groupsCoverage: Coverage;
  deadLetters: boolean;
}

export interface Setting {
  key: string;
  value: string | null;
  source: string;
  default?: string;
  /** The values with a unit, such as `7 d`. */
  display?: string;
  defaultDisplay?: string;
  doc?: string;
  readOnly?: boolean;
  sensitive?: boolean;
}

export interface HotKeys {
  sentence?: string;
  idle?: string;
  even: number;
  partitions: { partition: number; share: number; keys: { key: string; share: number }[] }[];
  coverage: Coverage;
  /** `query` is the exact search for the key, unless it is too long. */
  keys: { key: string; query?: string; partition: number; ofTopic: number; ofPartition: number; ofTopicError: number }[];
  cures: { what: string; fullest: number; cost: string; command?: string }[];
  accuracy: string;
}

export interface Groups {
  total: number;
  behind: number;
  /** False if groups may be missing. */
  complete?: boolean;
  coverage: Coverage;
  rows: GroupRow[];
}

export interface Member {
  n: number;
  id: string;
  client?: string;
  host?: string;
  partitions?: number;
}

export interface GroupPartition {
  /** Of a share group, if the leader has loaded the partition. */
  window?: { locked: number; backoff: number; redelivered: number; deadLetters: number; full: boolean; holder?: string };
  topic: string;
  partition: number;
  member?: number;
  committed?: string;
  end?: string;
  behind?: string;
  expired?: string;
  behindMs?: number;
}

export interface Group {
  id: string;
  state: string;
  kind: string;
  headline: string;
  reason?: string;
  remedy?: string;
  since?: number;
  /** The sum of the partitions' lag; a lower bound unless `complete`. */
  behind: string;
  complete: boolean;
  flow?: Flow;
  members: Member[];
  /** Of its partitions. */
  coverage: Coverage;
  partitions: GroupPartition[];
  waiting?: WaitingRecords[];
  failed?: FailedRecords[];
}

/** Of an ordered share group in one partition. `blocker` describes the record at `offset`, which holds up most. */
export interface WaitingRecords {
  topic: string;
  partition: number;
  records: number;
  limitReached: boolean;
  offset?: string;
  blocker?: string;
}

/** Of a share group in one partition. `first` is the offset of the first one that is kept. */
export interface FailedRecords {
  topic: string;
  partition: number;
  kept: number;
  expiring: number;
  lost: number;
  first?: string;
  offsets: string;
  command: string;
}

export interface Brokers {
  rows: Broker[];
  coverage: Coverage;
  quorum?: {
    state: 'active' | 'no-majority' | 'unknown';
    reason?: string;
    leader?: number;
    voters: { id: number; behind?: number | string }[];
  };
}

export interface Rule {
  user: string;
  host: string;
  allow: boolean;
  operation: string;
  type: string;
  name: string;
  pattern: string;
}

export interface Access {
  allowed?: boolean;
  rule?: Rule;
  users: { name: string; signIn?: string[] }[];
  usersCoverage: Coverage;
  rules: Rule[];
  rulesCoverage: Coverage;
  quotasCoverage: Coverage;
  quotas: { entity?: string[]; user?: string; client?: string; address?: string; key: string; value: number }[];
}

export interface Value {
  form: 'json' | 'text' | 'hex' | 'avro' | 'protobuf' | 'null';
  text?: string;
  cut?: boolean;
  bytes?: number;
  masked?: boolean;
}

export interface RecordRow {
  partition: number;
  offset: string;
  time: number;
  timeOf?: 'producer' | 'broker';
  key: Value;
  /** The exact search for its key. */
  keyQuery?: string;
  value: Value;
  headers: { name: string; value: Value }[];
  size?: number;
  /** There only where not all consumers get it. */
  transaction?: 'aborted' | 'open';
}

/** Why a search stopped; with a cursor it can go on. */
export interface End {
  reason: 'end' | 'limit' | 'key' | 'time' | 'unavailable' | 'replaced';
  cursor?: string;
  /** Batches that could not be opened. */
  unreadable?: number;
  /** Records that were too large to search completely. */
  truncated?: number;
}

/** One line of a search. */
export interface Line {
  record?: RecordRow;
  progress?: { searched: number; total: number; found: number };
  end?: End;
  /** Of a live tail: the number of matches that the node does not send. */
  skipped?: number;
  /** Of a live tail: the cursor that resumes after the lines so far. */
  position?: string;
}

export interface Hit {
  kind: 'topic' | 'group' | 'setting' | 'key' | 'user';
  name: string;
  where: string;
}

export interface PlanRow {
  what: string;
  now?: string;
  then?: string;
  means?: string;
  /** What is gone then. */
  loses?: string;
}

export interface Risk {
  kind: string;
  resource: string;
  detail: string;
  consent_required: boolean;
  undo?: string | null;
}

export interface Plan {
  plan: string;
  title: string;
  rows: PlanRow[];
  command?: string;
  confirm?: string;
  blocked?: string;
  review?: { risks: Risk[] };
}

/** One line of a change that is done. */
export interface Done {
  progress?: { done: number; total: number };
  done?: string;
  undo?: string;
}
