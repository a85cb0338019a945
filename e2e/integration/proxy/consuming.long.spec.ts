import { deflateSync } from 'node:zlib';
import { PopScenario } from '../support/pop-scenario';
import { settle } from '../support/raw-client';
import { GROUP, TOPIC, createProxy } from '../support/proxied-run';

it('one call decompresses at most 32 MiB, and later calls deliver the rest as first attempts', async () => {
  const at = await PopScenario.start({ maxMessageSize: '15000' });
  const body = deflateSync(Buffer.alloc(12 << 20));
  for (let count = 0; count < 3; count++) await at.send(body, {}, { f: 1 });
  const client = createProxy(at.cluster).client('worker');
  const attempts = async () =>
    (await settle(at.cluster, client.receive(32))).flatMap(
      ({ message }) => message?.systemProperties.deliveryAttempt ?? [],
    );
  expect([await attempts(), await attempts()]).toEqual([[1, 1], [1]]);
  const messageQueue = { topic: TOPIC, id: 0, broker: { name: 'broker-a' } };
  const { bodies, nextOffset } = await settle(
    at.cluster,
    client.pull({ group: GROUP, messageQueue, offset: 0, batchSize: 32 }),
  );
  expect([bodies.length, nextOffset]).toEqual([2, 2]);
});

it("errors start with RocketMQ's text, which applications match on", async () => {
  const at = await PopScenario.start();
  const client = createProxy(at.cluster).client('worker');
  const receive = async (seconds: number) =>
    (await settle(at.cluster, client.receive(1, { invisibleDuration: { seconds } })))[0]?.status?.message;
  expect(await receive(1)).toMatch(/^the invisibleTime is too small. min is 10000/);
  expect(await receive(1e6)).toMatch(/^the invisibleTime is too large. max is 43200000/);
  const entries = [{ receiptHandle: '0 1 1000 0 0 broker-a 0 0 0' }];
  const ack = await settle(at.cluster, client.invoke('AckMessage', { group: GROUP, topic: TOPIC, entries }));
  expect(ack.status?.message).toMatch(/^INVALID_RECEIPT_HANDLE/);
  expect(ack).toMatchObject({
    entries: [{ status: { message: expect.stringMatching(/^receipt handle is expired/) } }],
  });
});
