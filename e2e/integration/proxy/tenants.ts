import {
  RemotingClient,
  RequestCode,
  ResponseCode,
  signWith,
  writeJson,
  type OutgoingRequest,
} from '@batonmq/remoting';
import { settle } from '../support/raw-client';
import { SecuredProxy } from '../support/secured-proxy';

const { SUCCESS } = ResponseCode;
const USERS = ['honest', 'hostile'];

/** Each user has a topic and a group of its own name. */
export async function startTenants(
  keys: Record<string, string>,
  attributes = { topic: '', group: (_user: string) => ({}) },
  proxyKeys = {},
) {
  const at = await new SecuredProxy(keys).start(proxyKeys);
  for (const user of USERS) {
    const topic = { topic: user, defaultTopic: 'TBW102', readQueueNums: '1', writeQueueNums: '1', perm: '6' };
    await at.operate(RequestCode.UPDATE_AND_CREATE_TOPIC, { ...topic, attributes: attributes.topic });
    const group = { groupName: user, attributes: attributes.group(user) };
    await at.operate(RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP, {}, group);
    const resources = [`Topic:${user}`, `Group:${user}`];
    await at.user(user, ...resources.map((resource) => ({ resource, actions: ['Pub', 'Sub'], decision: 'Allow' })));
  }
  const connect = (user: string) => {
    const sign = signWith(at.clientHost.checksums, { accessKey: user, secretKey: `${user}-secret` });
    const client = new RemotingClient(at.clientHost, { sign });
    const pushed: string[] = [];
    for (const code of [RequestCode.PUSH_REPLY_MESSAGE_TO_CLIENT, RequestCode.CHECK_TRANSACTION_STATE]) {
      client.handle(code, ({ extFields }) => {
        pushed.push(String(extFields['topic']));
        return { code: SUCCESS };
      });
    }
    const start = (request: OutgoingRequest) => client.invoke(at.cluster.master?.address ?? '', request, 60_000);
    const invoke = (request: OutgoingRequest) => settle(at.cluster, start(request));
    const join = (clientID: string, groupName: string) =>
      invoke({ code: RequestCode.HEART_BEAT, body: writeJson({ clientID, producerDataSet: [{ groupName }] }) });
    return { client, pushed, start, invoke, join };
  };
  return { at, world: at.cluster.world, connect, honest: connect('honest'), hostile: connect('hostile') };
}

export const send = (topic: string, properties: string, bytes = 1): OutgoingRequest => ({
  code: RequestCode.SEND_MESSAGE_V2,
  header: { a: 'p', b: topic, c: 'TBW102', d: 1, e: 0, f: 0, g: 1, h: 0, i: properties },
  body: Buffer.alloc(bytes),
});
export const queueOf = (user: string) => ({ topic: user, consumerGroup: user, queueId: 0, maxMsgNums: 1 });
