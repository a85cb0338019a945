import { decodeMessages } from '@batonmq/message';
import { readJson, type RemotingCommand } from '@batonmq/remoting';

/** What a client sees of a response, without the values that differ between any two runs. */
export type Observation = { readonly code: number | string } & Readonly<Record<string, unknown>>;

/** For an operation on a received message, if there is none. */
export const SKIPPED: Observation = { code: -1 };

/** Only the presence of these is compared. */
const VARYING = /^(msgId|reviveQid|ORIGIN_MESSAGE_ID|delayTime|indexLastUpdate\w+|\w+Tps)$/;

/** Replaces times, and the values that depend on earlier sequences. */
export function masked(name: string, value: unknown): unknown {
  if (VARYING.test(name)) return 'present';
  if (name === 'POP_CK') return masked('', String(value).replace(/^(\S+ \S+ \S+) \d\b/, '$1 n'));
  if (typeof value !== 'object' || value === null) return String(value).replaceAll(/\b1\d{12}\b/g, 'time');
  if (Array.isArray(value)) return value.map((item) => masked('', item));
  return Object.fromEntries(Object.entries(value).map(([key, item]) => [keyName(key), masked(key, item)]));
}

/** Some tables have queues as keys. */
function keyName(key: string): string {
  if (!key.startsWith('{')) return key;
  const { topic, brokerName, queueId } = JSON.parse(key) as Record<string, string>;
  return `${topic}/${brokerName}/${queueId}`;
}

export const withJson = ({ body }: Pick<RemotingCommand, 'body'>): object => ({
  body: body && masked('', readJson(body)),
});

export const withMessages = ({ body }: RemotingCommand): object => ({
  messages: decodeMessages(body ?? Buffer.alloc(0)).map((message) => {
    const { topic, queueId, queueOffset, flag, sysFlag, bornTimestamp, reconsumeTimes } = message;
    const fields = { topic, queueId, queueOffset, flag, sysFlag, bornTimestamp, reconsumeTimes };
    return masked('', { ...fields, body: String(message.body), properties: Object.fromEntries(message.properties) });
  }),
});

/** @returns lines such as `header.minOffset: 0, Java -1` */
export function differencesBetween(java: Observation, ours: Observation): string[] {
  if (java.code !== ours.code) return [`code: ${ours.code}, Java ${java.code}`];
  return [...new Set(inValues(java, ours, ''))];
}

function* inValues(java: unknown, ours: unknown, path: string): Generator<string> {
  if (Array.isArray(java) && Array.isArray(ours)) {
    if (java.length !== ours.length) yield `${path}.length: ${ours.length}, Java ${java.length}`;
    else for (const [at, item] of java.entries()) yield* inValues(item, ours[at], `${path}[]`);
  } else if (isObject(java) && isObject(ours)) {
    for (const key of new Set([...Object.keys(java), ...Object.keys(ours)])) {
      yield* inValues(java[key], ours[key], path === '' ? key : `${path}.${key}`);
    }
  } else if (shown(java) !== shown(ours)) {
    yield `${path}: ${shown(ours)}, Java ${shown(java)}`;
  }
}

const isObject = (value: unknown): value is Record<string, unknown> => typeof value === 'object' && value !== null;
const shown = (value: unknown): string =>
  (typeof value === 'string' ? value || '""' : JSON.stringify(value ?? undefined)) ?? 'none';
