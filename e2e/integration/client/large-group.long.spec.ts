import { Consumer } from '@batonmq/client';
import { Requests } from '@batonmq/protocol';
import { clientFixture, text } from '../support/client-fixture';

const MEMBERS = 60;

afterEach(() => jest.restoreAllMocks());

it.each([false, true])(
  'a group that starts at once asks for its members a few times (ordered: %s)',
  async (ordered) => {
    const { cluster, member, producer, run, until } = await clientFixture({}, MEMBERS);
    const { clients } = cluster.master!.service!.core;
    const lists = jest.spyOn(Requests.GetConsumerListByGroup.response.body, 'encode');
    const handledBy = new Map<string, number>();
    const consumers = Array.from(
      { length: MEMBERS },
      (_, index) =>
        new Consumer({ ...member, ordered, host: cluster.client(`member-${index}`) }, (message) => {
          handledBy.set(text(message), index);
        }),
    );
    await run(Promise.all(consumers.map((consumer) => consumer.start())));
    await cluster.world.run(3000);
    expect(clients.consumerGroup('billing')?.connections.size).toBe(MEMBERS);
    // Each rebalance asks for the topic and for the retry topic.
    expect(lists.mock.calls.length).toBeGreaterThanOrEqual(MEMBERS);
    expect(lists.mock.calls.length).toBeLessThanOrEqual(2 * 6 * MEMBERS);

    for (let queueId = 0; queueId < MEMBERS; queueId++) {
      await run(producer.send({ topic: 'orders', queueId, body: String(queueId) }));
    }
    await until(() => handledBy.size === MEMBERS);
    expect(new Set(handledBy.values()).size).toBe(MEMBERS);
  },
);

it('a member merges the notifications that arrive during a rebalance', async () => {
  const { cluster, consume } = await clientFixture();
  await consume({}, () => {});
  await cluster.world.run(1000);
  const lists = jest.spyOn(Requests.GetConsumerListByGroup.response.body, 'encode');
  const [member] = cluster.master!.service!.core.clients.consumerGroup('billing')!.connections.values();
  for (let sent = 0; sent < 50; sent++) {
    member!.peer.oneway(Requests.NotifyConsumerIdsChanged.request({ consumerGroup: 'billing' }));
  }
  await cluster.world.run(1000);
  // The notifications do not all arrive during the first rebalance.
  expect(lists.mock.calls.length).toBeGreaterThanOrEqual(2 * 2);
  expect(lists.mock.calls.length).toBeLessThanOrEqual(2 * 5);
});
