import { RequestCode, ResponseCode } from '@batonmq/remoting';
import { Producer } from '@batonmq/client';
import { clientFixture } from '../support/client-fixture';

const message = { topic: 'orders', body: 'a book' };

/** Makes a master reject the producer's sends, as one with a full disk does. */
function rejectSends(producer: Producer, address: string) {
  const { session } = producer as unknown as { session: { invoke(to: string, request: { code: number }): unknown } };
  const invoke = session.invoke.bind(session) as (...args: unknown[]) => unknown;
  const state = { isOn: true, attempts: 0 };
  session.invoke = (to, request, ...rest) => {
    if (!state.isOn || to !== address || request.code !== RequestCode.SEND_MESSAGE_V2) {
      return invoke(to, request, ...rest);
    }
    state.attempts += 1;
    return Promise.resolve({ code: ResponseCode.SERVICE_NOT_AVAILABLE, remark: 'the disk is full', extFields: {} });
  };
  return state;
}

describe('after its topic has lost queues, a producer', () => {
  async function shrunk(options = {}) {
    const fixture = await clientFixture({}, 8);
    const { cluster, client, admin, run } = fixture;
    const producer = new Producer({ ...client, ...options });
    await run(producer.send(message));
    await run(admin.createTopic(cluster.master!.address, 'orders', 1));
    return { run, producer };
  }

  it.each([
    ['round-robin', {}, () => message],
    ['by order key', {}, (number: number) => ({ ...message, orderKey: `key ${number}` })],
    ['in batches', { autoBatch: true }, (number: number) => ({ ...message, orderKey: `key ${number}` })],
  ])('goes on %s', async (_, options, messageOf) => {
    const { run, producer } = await shrunk(options);
    const receipts = await run(
      Promise.all(Array.from({ length: 16 }, (_, number) => producer.send(messageOf(number)))),
    );
    expect(new Set(receipts.map(({ queueId }) => queueId))).toEqual(new Set([0]));
  });

  it('is told which queue has taken a message for a removed one', async () => {
    const { run, producer } = await shrunk();
    expect(await run(producer.send({ ...message, queueId: 5 }))).toMatchObject({ queueId: 0 });
  });

  it('fails at once for a queue that the topic has never had', async () => {
    const { run, producer } = await shrunk();
    const state = jest.spyOn((producer as unknown as { session: { invoke(): unknown } }).session, 'invoke');
    await expect(run(producer.send({ ...message, queueId: 9 }))).rejects.toThrow('queueId 9 is illegal');
    expect(state).toHaveBeenCalledTimes(1);
  });
});

describe('a master that keeps rejecting sends', () => {
  it('gets few attempts, and its recovery is noticed within a second', async () => {
    const { cluster, producer, run } = await clientFixture();
    const rejecting = rejectSends(producer, cluster.master!.address);
    await expect(run(producer.send(message))).rejects.toThrow('the disk is full');
    expect(rejecting.attempts).toBeLessThan(60);

    rejecting.attempts = 0;
    await expect(run(producer.send(message))).rejects.toThrow('the disk is full');
    expect(rejecting.attempts).toBeLessThan(15);

    const sent = jest.fn();
    void producer.send(message).then(sent);
    await cluster.world.run(3000);
    rejecting.isOn = false;
    await cluster.world.run(1100);
    expect(sent).toHaveBeenCalled();
  });

  it('delays no send if it does so only briefly, as in a failover', async () => {
    const { cluster, producer, run } = await clientFixture();
    await run(producer.send(message));
    const rejecting = rejectSends(producer, cluster.master!.address);
    const sent = jest.fn();
    void producer.send(message).then(sent);
    await cluster.world.run(200);
    rejecting.isOn = false;
    await cluster.world.run(50);
    expect(sent).toHaveBeenCalled();
  });

  it('is avoided while another replica group accepts, and used again afterwards', async () => {
    const { cluster, admin, producer, run, sleep } = await clientFixture();
    const other = cluster.addReplicaGroup('broker-b', 1)[0]!;
    cluster.restart(other.name);
    await cluster.world.run(10_000);
    await run(admin.createTopic(other.address, 'orders', 1));
    const sendMany = async (count: number) => {
      const names = new Set<string>();
      for (let sent = 0; sent < count; sent += 1) {
        names.add((await producer.send(message)).brokerName);
        await sleep(20);
      }
      return [...names].sort();
    };

    const rejecting = rejectSends(producer, other.address);
    expect(await run(sendMany(400))).toEqual(['broker-a']);
    expect(rejecting.attempts).toBeLessThan(60);
    rejecting.isOn = false;
    expect(await run(sendMany(60))).toEqual(['broker-a', 'broker-b']);
  });
});
