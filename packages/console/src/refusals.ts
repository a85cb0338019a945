import { ConsoleError, type ConsoleErrorCode } from './errors';

/** The console's own reasons for not serving a request. The UI has each of them in Chinese. */
export const REFUSALS = {
  'login-required': ['LOGIN_REQUIRED', 'log in first'],
  'wrong-password': ['LOGIN_FAILED', 'wrong user name or password'],
  'any-password': [
    'LOGIN_FAILED',
    'the cluster accepts any password, so no one can log in (set authenticationEnabled=true on the brokers)',
  ],
  'too-many-sessions': ['TOO_MANY_REQUESTS', 'the console has {count} sessions: try again later'],
  'read-only': ['READ_ONLY', 'this console is read-only'],
  'operators-only': ['DENIED', 'this needs the permission Get on the cluster'],
  'several-clusters': [
    'CLUSTER_REQUIRED',
    'the name servers have several clusters: {names} (start mqconsole with --cluster <name>)',
  ],
  'no-broker-responds': ['CLUSTER_ERROR', 'no broker responds'],
  'no-response': ['CLUSTER_ERROR', 'no response from {names}'],
  'no-master': [
    'CLUSTER_ERROR',
    '{name} has no master and would miss the change (nothing was changed; mqadmin can change the other groups alone)',
  ],
  'silent-controllers': [
    'CLUSTER_ERROR',
    'the controllers cannot tell whether a replica group would miss the change: {problem} (nothing was changed; mqadmin can change the running groups)',
  ],
  'partly-changed': ['CLUSTER_ERROR', 'changed only {addresses}: {problem}'],
  'nothing-changed': ['BAD_REQUEST', 'nothing was changed, so nothing was saved'],
  'no-broker': ['NOT_FOUND', 'there is no broker at {address}'],
  'no-replica-group': ['NOT_FOUND', 'there is no replica group {name}'],
  'no-group': ['NOT_FOUND', 'there is no consumer group {name}'],
  'no-topic': ['NOT_FOUND', 'there is no topic {name}'],
  'reversed-period': ['BAD_REQUEST', 'the period ends before it begins'],
  'no-message': ['NOT_FOUND', '{topic} has no message {id}'],
  'no-offset': ['NOT_FOUND', 'queue {queueId} of {topic} has no message at offset {offset}'],
  'no-policy': ['NOT_FOUND', 'the user {name} no longer has a policy for {resource}'],
  'topic-exists': ['CONFLICT', 'the topic {name} exists already'],
  'group-exists': ['CONFLICT', 'the consumer group {name} exists already'],
  'user-exists': ['CONFLICT', 'the user {name} exists already'],
  'not-writable': ['CONFLICT', 'the topic {name} has no write permission (edit the topic to grant it)'],
  'hides-messages': [
    'HIDES_MESSAGES',
    '{problem} (keep as many read queues as write queues, or select "Allow unread messages")',
  ],
  'no-receiver': ['BAD_REQUEST', 'no online consumer would get the next letter: {problem}'],
  'redrive-record': ['BAD_REQUEST', 'the offsets of {name} record which dead letters were redriven or discarded'],
  'letters-busy': ['CONFLICT', 'the dead letters of {name} are being redriven or discarded'],
  'letters-gone': ['NOT_FOUND', 'handled {count}, but found no waiting letter with the id {ids}'],
  'unknown-groups': [
    'CLUSTER_ERROR',
    'the controllers cannot tell whether a replica group is missing: {problem} (mqadmin can export from the running groups)',
  ],
  'own-user': [
    'BAD_REQUEST',
    '{name} signs this request and would lose access halfway through it (use mqadmin updateUser, or make the change as another Super user)',
  ],
  'blank-password': ['BAD_REQUEST', 'a password must not consist of white space'],
  'bad-user-name': ['BAD_REQUEST', 'a user name must not be *, nor begin or end with white space: "{name}"'],
  'bad-resource': [
    'BAD_REQUEST',
    'expected one resource without spaces, such as Topic:orders, Group:shop* or Cluster:*, found "{resource}"',
  ],
  'elected-meanwhile': ['CONFLICT', '{name} has had an election since the preview of epoch {epoch}'],
  'not-eligible': ['CONFLICT', 'replica {id} of {name} is not a live slave in the SyncStateSet'],
  'switch-failed': ['CLUSTER_ERROR', 'the switch of {name} was not confirmed, so check its master: {problem}'],
} as const satisfies Record<string, readonly [ConsoleErrorCode, string]>;

export type RefusalName = keyof typeof REFUSALS;

type Placeholders<Text> = Text extends `${string}{${infer Name}}${infer Rest}` ? Name | Placeholders<Rest> : never;

/** A missing value does not compile. */
export function refusal<Name extends RefusalName>(
  name: Name,
  values: Record<Placeholders<(typeof REFUSALS)[Name][1]>, string | number>,
  cause?: unknown,
): ConsoleError {
  const [code, text] = REFUSALS[name];
  const given: Readonly<Record<string, string | number>> = values;
  const message = text.replace(/\{(\w+)\}/g, (_, key: string) => String(given[key]));
  return Object.assign(new ConsoleError(code, message, { cause }), { refusal: { name, values: given } });
}
