import { setImmediate } from 'node:timers/promises';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { defaultsOf } from '@batonmq/config';
import { silentLimits } from '@batonmq/host/internals';
import { Pool, REQUEST_BYTES } from '@batonmq/remoting/internals';
import type { Call } from '../call';
import { Code, type ReceiveMessageRequest } from '../proto/messaging.gen';
import { proxyConfig } from '../settings';
import { ReceiveMessage, type ReceiveDeps } from './receive-message';

const deps = {
  host: { clock: { monotonicMs: () => 0, wallMs: () => 0 }, limits: silentLimits() },
  config: defaultsOf(proxyConfig),
  sessions: { of: () => undefined, registerReceiver() {} },
  metadataCache: { group: async () => ({}) },
  routes: { of: async () => ({ queues: [{ brokerName: 'broker-a', perm: 6, readQueueNums: 1 }] }) },
};
const request = { group: { name: 'billing' }, messageQueue: { topic: { name: 'orders' } }, batchSize: 1 };
const call = { clientId: 'client', deadlineMs: 30_000 } as Call;

it('a receive that has not reached the broker when the proxy stops starts no long poll', async () => {
  const pop = jest.fn(() => Promise.reject(new Error('popped')));
  const receiving = new ReceiveMessage({ ...deps, popperFor: () => ({ pop }) } as unknown as ReceiveDeps);
  const elements: object[] = [];
  const responded = receiving.respond(request as ReceiveMessageRequest, call, (one) => elements.push(one));
  receiving.stop();
  await responded;
  expect(elements[0]).toMatchObject({ status: { code: Code.MESSAGE_NOT_FOUND } });
  expect(pop).not.toHaveBeenCalled();
});

it.each([
  ['acks it', 'other', false],
  ['releases it', 'wanted', true],
])('keeps no decoded message while the broker %s', async (_, tag, cancelled) => {
  const waiting: unknown[] = [];
  const wait = () => new Promise((resolve) => waiting.push(resolve));
  const decoded: WeakRef<object>[] = [];
  const caller = { ...call, cancelled: false };
  const decode = () => {
    caller.cancelled = cancelled;
    const properties = new Map([['TAGS', tag]]);
    decoded.push(new WeakRef(properties));
    return [{ message: { properties } }];
  };
  const receiving = new ReceiveMessage({
    ...deps,
    popperFor: () => ({ pop: async () => ({ code: 0, extFields: {} }), decode }),
    clientBodies: { of: async () => [] },
    deliveries: { ack: wait, changeInvisibleTime: wait },
  } as unknown as ReceiveDeps);
  const filtered = { ...request, filterExpression: { expression: 'wanted' } };
  void receiving.respond(filtered as ReceiveMessageRequest, caller, () => {});
  await setImmediate();
  setFlagsFromString('--expose-gc');
  runInNewContext('gc()');
  expect(waiting).toHaveLength(1);
  expect(decoded.map((one) => one.deref())).toEqual([undefined]);
});

it.each([
  [0, 6],
  [700_000, 2],
])('counts discards and releases after its response; with %i B in use, starts %i', async (held, started) => {
  let finish = (): void => {};
  const finished = new Promise<void>((resolve) => {
    finish = resolve;
  });
  const wait = jest.fn(() => finished);
  const decode = () => [...'aaabbb'].map((tag) => ({ message: { properties: new Map([['TAGS', tag]]) } }));
  const receiving = new ReceiveMessage({
    ...deps,
    popperFor: () => ({ pop: async () => ({ code: 0, extFields: {} }), decode }),
    clientBodies: { of: async () => [] },
    deliveries: { ack: wait, changeInvisibleTime: wait },
  } as unknown as ReceiveDeps);
  const memory = new Pool(silentLimits(), 'memory.requests', 800_000);
  memory.add('user', held);
  const filtered = { ...request, filterExpression: { expression: 'a' } };
  await receiving.respond(filtered as ReceiveMessageRequest, { ...call, user: 'user', memory }, () => {});
  await setImmediate();
  expect([wait.mock.calls.length, memory.used]).toEqual([started, held + started * REQUEST_BYTES]);
  finish();
  await setImmediate();
  expect([wait.mock.calls.length, memory.used]).toEqual([6, held]);
});
