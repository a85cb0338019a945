import type { Rejection } from '@batonmq/host';
import { RequestRouter, ResponseCode, type OutgoingRequest } from '@batonmq/remoting';
import { commandOf } from '@batonmq/remoting/internals';
import { Requests } from './index';
import { watchRejections } from './watch-rejections';

const { NO_PERMISSION, TOPIC_NOT_EXIST, PULL_NOT_FOUND, SERVICE_NOT_AVAILABLE, SYSTEM_ERROR } = ResponseCode;
const send = (topic: string) => ({ code: Requests.SendMessageV2.code, header: { b: topic } });
const pull = { code: Requests.PullMessage.code, header: { topic: 'orders', consumerGroup: 'billing' } };
const route = (topic: string) => Requests.GetRouteInfoByTopic.request({ topic } as never);
const check = Requests.CheckClientConfig.request({}, { group: 'billing', subscriptionData: { topic: 'orders' } });

it.each<[string, OutgoingRequest, number, string | undefined]>([
  ['a denied send', send('orders'), NO_PERMISSION, 'SEND_MESSAGE_V2 NO_PERMISSION orders'],
  ['an invalid name', send('a secret!'), NO_PERMISSION, 'SEND_MESSAGE_V2 NO_PERMISSION'],
  ['a denied pull', pull, NO_PERMISSION, 'PULL_MESSAGE NO_PERMISSION orders billing'],
  ['a failover', send('orders'), SERVICE_NOT_AVAILABLE, 'SEND_MESSAGE_V2 SERVICE_NOT_AVAILABLE orders transient'],
  ['a filter', check, SYSTEM_ERROR, 'CHECK_CLIENT_CONFIG SYSTEM_ERROR orders billing'],
  ['a malformed body', { ...check, body: Buffer.from('{') }, SYSTEM_ERROR, 'CHECK_CLIENT_CONFIG SYSTEM_ERROR'],
  ['a missing topic', route('ordres'), TOPIC_NOT_EXIST, 'GET_ROUTEINFO_BY_TOPIC TOPIC_NOT_EXIST ordres'],
  ['no new message', pull, PULL_NOT_FOUND, undefined],
  ['a missing retry topic', route('%RETRY%billing'), TOPIC_NOT_EXIST, undefined],
  ['a missing template topic', route('TBW102'), TOPIC_NOT_EXIST, undefined],
  ["a tool's request", { code: Requests.GetBrokerHaStatus.code }, NO_PERMISSION, undefined],
])('classifies %s', (_, outgoing, responseCode, expected) => {
  let counted: string | undefined;
  const add = ({ request, code, topic, group }: Rejection, isTransient: boolean): void => {
    counted = [request, code, topic, group, isTransient && 'transient'].filter(Boolean).join(' ');
  };
  const router = new RequestRouter();
  watchRejections(router, { rejections: { add } as never });
  router.onUnsuccessful?.(commandOf(outgoing), responseCode);
  expect(counted).toBe(expected);
});
