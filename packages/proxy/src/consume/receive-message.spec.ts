import { defaultsOf } from '@batonmq/config';
import type { Call } from '../call';
import { Code, type ReceiveMessageRequest } from '../proto/messaging.gen';
import { proxyConfig } from '../settings';
import { ReceiveMessage, type ReceiveDeps } from './receive-message';

it('a receive that has not reached the broker when the proxy stops starts no long poll', async () => {
  const pop = jest.fn(() => Promise.reject(new Error('popped')));
  const receiving = new ReceiveMessage({
    host: { clock: { monotonicMs: () => 0, wallMs: () => 0 } },
    config: defaultsOf(proxyConfig),
    sessions: { of: () => undefined },
    metadataCache: { group: async () => ({}) },
    routes: { of: async () => ({ queues: [{ brokerName: 'broker-a', perm: 6, readQueueNums: 1 }] }) },
    popperFor: () => ({ pop }),
  } as unknown as ReceiveDeps);
  const request = { group: { name: 'billing' }, messageQueue: { topic: { name: 'orders' } }, batchSize: 1 };
  const elements: object[] = [];
  const call = { clientId: 'client', deadlineMs: 30_000 } as Call;
  const responded = receiving.respond(request as ReceiveMessageRequest, call, (one) => elements.push(one));
  receiving.stop();
  await responded;
  expect(elements[0]).toMatchObject({ status: { code: Code.MESSAGE_NOT_FOUND } });
  expect(pop).not.toHaveBeenCalled();
});
