import { nodeHost, silentLog } from '@batonmq/host';
import { decodeMessage, decodeProperties, pair } from '@batonmq/message';
import { Requests as R, standardRequests } from '@batonmq/protocol';
import { RemotingClient, ResponseCode, type OutgoingRequest, type RemotingCommand } from '@batonmq/remoting';
import { eventually } from '../../../../harness/deadline';
import { heartbeat, sendHeader, topicSettings } from './steps';

const TIMEOUT_MS = 60_000;

/** The brokers check a transaction after a second, and then every second. */
export const QUICK_CHECKS = { transactionCheckInterval: '1000', transactionTimeOut: '1000' };

/** The requests that a client has got from a broker, by name. Each is described by its fields and their values. */
export type SentRequests = ReadonlyMap<string, ReadonlyMap<string, string>>;

const topic = 'Callbacks';
const group = 'listeners';
const producerGroup = 'callers';
const clientId = 'listener-1';
const body = Buffer.from('content');

/** Fields whose values differ from run to run. Only their presence is compared. */
const VARYING = /^(commitLogOffset|offsetMsgId|msgId|(born|store)(Host|Timestamp)|ARRIVE_TIME|PUSH_REPLY_TIME)$/;

/** Makes a master send each of its requests to a client, and records them. */
export async function recordSentRequests(master: string): Promise<SentRequests> {
  const received = new Map<string, ReadonlyMap<string, string>>();
  const client = new RemotingClient(nodeHost(silentLog));
  const second = new RemotingClient(nodeHost(silentLog));
  for (const { code, name, servedBy } of standardRequests.values()) {
    if (servedBy !== 'client') continue;
    client.handle(code, (request) => {
      // The first two checks of a transaction differ in their number.
      const key = code === R.CheckTransactionState.code && received.has(name) ? `${name}, again` : name;
      if (!received.has(key)) received.set(key, describe(request));
      return R.GetConsumerStatusFromClient.reply({}, { messageQueueTable: new Map() });
    });
  }

  const ask = (request: OutgoingRequest, from = client): Promise<RemotingCommand> =>
    eventually(TIMEOUT_MS, `request ${request.code}`, async () => {
      const response = await from.invoke(master, request, TIMEOUT_MS);
      return response.code === ResponseCode.SUCCESS && response;
    });
  const send = (id: string, properties = '') => ({
    ...sendHeader(id, properties),
    topic,
    producerGroup,
    bornTimestamp: Date.now(),
  });
  const reset = R.InvokeBrokerToResetOffset.request({ topic, group, timestamp: 0, isForce: true, queueId: -1 });

  try {
    await ask(R.UpdateAndCreateTopic.request({ topic, ...topicSettings }));
    await ask(R.UpdateAndCreateSubscriptionGroup.request({}, { groupName: group }));
    await ask(R.Heartbeat.request({}, heartbeat({ clientId, producerGroup, group, topic })));
    await ask(
      R.Heartbeat.request({}, heartbeat({ clientId: 'listener-2', producerGroup: 'others', group, topic })),
      second,
    );

    const sent = await ask(R.SendMessageV2.request(send('1', pair('TAGS', 'new') + pair('own', 'value')), body));
    const { msgId } = R.SendMessage.response.header.of(sent);
    const reply = pair('REPLY_TO_CLIENT', clientId) + pair('CORRELATION_ID', 'c1') + pair('MSG_TYPE', 'reply');
    await ask(R.SendReplyMessageV2.request(send('2', reply), body));
    await ask(R.ConsumeMessageDirectly.request({ consumerGroup: group, clientId, topic, msgId }));
    await ask(R.GetConsumerRunningInfo.request({ consumerGroup: group, clientId, jstackEnable: false }));
    await ask(R.InvokeBrokerToGetConsumerStatus.request({ topic, group, clientAddr: clientId }));

    await ask(R.UpdateConsumerOffset.request({ consumerGroup: group, topic, queueId: 0, commitOffset: 1 }));
    // By default a reset reaches a consumer with its next pull. RocketMQ sends it only in the older mode.
    await ask(R.UpdateBrokerConfig.request({}, 'useServerSideResetOffset=false\n'));
    await ask(reset);
    await ask(R.UpdateBrokerConfig.request({}, 'useServerSideResetOffset=true\n'));

    const half = pair('TRAN_MSG', 'true') + pair('PGROUP', producerGroup) + pair('own', 'value');
    await ask(R.SendMessageV2.request({ ...send('3', half), sysFlag: 4 }, body));
    // The requests of one connection arrive in order, so all the others have arrived by then.
    await eventually(TIMEOUT_MS, 'two transaction checks', () =>
      received.has(`${R.CheckTransactionState.name}, again`),
    );
    return received;
  } finally {
    await Promise.all([client.stop(), second.stop()]);
  }
}

function describe({ code, flag, extFields, body: content }: RemotingCommand): Map<string, string> {
  const fields = new Map([['flag', String(flag)]]);
  const add = (prefix: string, entries: Iterable<readonly [string, unknown]>): void => {
    for (const [name, value] of entries) fields.set(`${prefix} ${name}`, VARYING.test(name) ? 'set' : String(value));
  };

  const { properties, ...header } = extFields;
  add('header', Object.entries(header));
  add('property', decodeProperties(String(properties ?? '')));
  const hasMessage = code === R.CheckTransactionState.code || code === R.ConsumeMessageDirectly.code;
  if (hasMessage && content !== undefined) {
    const message = decodeMessage(content);
    const { topic: name, queueId, sysFlag, reconsumeTimes } = message;
    add('message', Object.entries({ topic: name, queueId, sysFlag, reconsumeTimes, body: message.body }));
    add('property', decodeProperties(message.properties));
  } else if (content !== undefined && content.length > 0) {
    fields.set('body', content.toString());
  }
  return fields;
}

/** Describes, by request, which of Java's fields are missing from ours or have another value. */
export function sentRequestDifferences(java: SentRequests, ours: SentRequests): Record<string, string> {
  const differences: Record<string, string> = {};
  for (const name of new Set([...java.keys(), ...ours.keys()])) {
    const expected = java.get(name);
    const found = ours.get(name);
    if (expected === undefined || found === undefined) {
      differences[name] = found === undefined ? 'not sent' : 'not sent by Java';
      continue;
    }
    const lines = [...expected]
      .filter(([field, value]) => found.get(field) !== value)
      .map(([field, value]) => (found.has(field) ? `${field} ${found.get(field)}, Java ${value}` : `lacks ${field}`));
    if (lines.length > 0) differences[name] = lines.sort().join('; ');
  }
  return differences;
}
