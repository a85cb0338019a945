import { createProxy, OK, type GrpcResponse, type SimulatedClient } from '../support/proxied-run';
import { PARENT, liteFixture } from '../broker/lite-topics/fixture';

const INVISIBLE_MS = 60_000;
const COMPLETE_ADD = 2;
type Kind = 'plain' | 'ordered' | 'lite';
type Message = NonNullable<GrpcResponse['message']>;

/** A push consumer that holds the messages 0 and 1, and another member of its group. Message 2 is not delivered yet. */
async function start(kind: Kind) {
  const fixture = await liteFixture();
  const { cluster, admin, producer, run } = fixture;
  const topic = { name: kind === 'lite' ? PARENT : 'Orders' };
  const group = { name: kind === 'lite' ? 'gateway' : 'billing' };
  if (kind !== 'lite') {
    await cluster.createTopic(topic.name, 1);
    const settings = { groupName: group.name, consumeMessageOrderly: kind === 'ordered' };
    await run(admin.groups.save(cluster.master?.address ?? '', settings));
  }

  let attempts = 0;
  async function receive(client: SimulatedClient, count = 32): Promise<Message[]> {
    const messageQueue = { topic, broker: { name: 'broker-a' } };
    const request = { group, messageQueue, autoRenew: true, attemptId: `attempt-${attempts++}` };
    return (await run(client.receive(count, request))).flatMap(({ message }) => message ?? []);
  }
  async function ack(client: SimulatedClient, messages: readonly Message[]): Promise<void> {
    const entries = messages.map(({ systemProperties }) => systemProperties);
    expect((await run(client.invoke('AckMessage', { group, topic, entries }))).status?.code).toBe(OK);
  }
  const send = (body: string) =>
    run(producer.send({ topic: topic.name, body, ...(kind === 'lite' && { liteTopic: 'chat' }) }));

  const proxy = createProxy(cluster);
  const worker = proxy.client('worker');
  const other = proxy.client('other');
  for (const client of [worker, other]) {
    const subscription = { topic, group, action: COMPLETE_ADD, liteTopicSet: ['chat'] };
    if (kind === 'lite') await run(client.invoke('SyncLiteSubscription', subscription));
    await receive(client);
  }

  const connection = { mayBeLost: false, silentSinceMs: Infinity, ping: (): number => 0 };
  connection.ping = () => Math.max(0, cluster.world.now() - connection.silentSinceMs);
  worker.connection = { remote: 'worker:1', transport: { trackResponse: () => connection } };
  await send('0');
  await send('1');
  const held = await receive(worker);
  expect(held).toHaveLength(2);
  const heldSinceMs = cluster.world.now();
  if (kind !== 'plain') await send('2');

  /** Lets the other member consume, while the worker sends heartbeats. @returns bodies, and when they arrived */
  async function consumeUntil(untilMs: number): Promise<[body: string, afterMs: number][]> {
    const got: [string, number][] = [];
    while (cluster.world.now() < heldSinceMs + untilMs) {
      await run(worker.invoke('Heartbeat', {}));
      const messages = await receive(other);
      for (const { body } of messages) got.push([String(body), cluster.world.now() - heldSinceMs]);
      if (messages.length > 0) await ack(other, messages);
    }
    return got;
  }
  const reconnect = (): void => {
    worker.connection = { remote: 'worker:2' };
  };
  return { cluster, connection, reconnect, consumeUntil, ackHeld: () => ack(worker, held) };
}

describe.each<Kind>(['plain', 'ordered', 'lite'])('the messages of a push consumer in a group that is %s', (kind) => {
  const later = kind === 'plain' ? [] : ['2'];

  it.each(['closed', 'silent'])('return after one invisible time if it replaces a %s connection', async (how) => {
    const { cluster, connection, reconnect, consumeUntil } = await start(kind);
    if (how === 'closed') connection.mayBeLost = true;
    else connection.silentSinceMs = cluster.world.now();
    reconnect();

    const got = await consumeUntil(1.5 * INVISIBLE_MS);
    const bodies = got.map(([body]) => body);
    expect(kind === 'plain' ? bodies.sort() : bodies).toEqual(['0', '1', ...later]);
    expect(got[0]?.[1]).toBeGreaterThan(INVISIBLE_MS - 1000);
  });

  it('can be acknowledged after the connection broke, also if they had been renewed', async () => {
    const { connection, reconnect, consumeUntil, ackHeld } = await start(kind);
    expect(await consumeUntil(INVISIBLE_MS)).toEqual([]);
    connection.mayBeLost = true;
    reconnect();
    expect(await consumeUntil(1.5 * INVISIBLE_MS)).toEqual([]);

    await ackHeld();
    expect((await consumeUntil(3 * INVISIBLE_MS)).map(([body]) => body)).toEqual(later);
  });

  it.each(['also uses another connection', 'answers no ping'])('are renewed if it only %s', async (what) => {
    const { cluster, connection, reconnect, consumeUntil } = await start(kind);
    if (what === 'answers no ping') connection.silentSinceMs = cluster.world.now();
    else reconnect();
    expect(await consumeUntil(3 * INVISIBLE_MS)).toEqual([]);
  });
});
