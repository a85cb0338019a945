import { RequestCode, ResponseCode } from '@batonmq/remoting';
import { COMPACTED, Group } from '../../support/replica-group';

describe('a replica with a new disk', () => {
  it.each(['BatonMQ', 'Java'])('continues expired queues and has compacted keys, with a %s master', async (master) => {
    const group = await Group.start();
    const topics = { Orders: '', Batches: '+queue.type=BatchCQ', Prices: COMPACTED };
    for (const [topic, attributes] of Object.entries(topics)) {
      await group.createTopic(topic, attributes);
      // Exactly one consume queue file.
      await group.send(topic, 60);
    }
    await group.expireLog();
    if (master === 'Java') {
      group.master.service!.core.requests.intercept(({ code }) =>
        code === RequestCode.GET_QUEUE_ENDS ? { code: ResponseCode.REQUEST_CODE_NOT_SUPPORTED } : undefined,
      );
    }
    await group.replaceDisk();
    await group.failOver();
    expect(group.count('Prices')).toBe(60);
    await group.powerCycle();
    for (const topic of Object.keys(topics)) expect(await group.send(topic)).toMatchObject({ queueOffset: '60' });
    await group.cluster.world.run(100);
    expect(Object.keys(topics).map((topic) => group.count(topic))).toEqual([1, 1, 61]);
    expect(group.store.hasBatchQueues('Batches')).toBe(true);
  });

  it('completes its transfer without a restart after a failed sync of its queues', async () => {
    const group = await Group.start();
    await group.send('Orders', 3);
    await group.expireLog();
    const { slave, cluster } = group;
    slave.machine.disk.failSyncs((path) => path.includes('consumequeue/Orders'));
    await group.replaceDisk();
    await cluster.until('the transfer fails', 10_000, () =>
      cluster.world.trace.some((line) => line.includes('state transfer failed')),
    );
    slave.machine.disk.heal();
    await group.failOver();
    await group.powerCycle();
    expect(await group.send('Orders')).toMatchObject({ queueOffset: '3' });
  });

  it('continues more expired LMQs than fit into one response', async () => {
    const group = await Group.start({ enableLmq: 'true', enableMultiDispatch: 'true' });
    const names = Array.from({ length: 250 }, (_, i) => `%LMQ%${i}`);
    await group.send('Orders', 3, { INNER_MULTI_DISPATCH: names.join(',') });
    await group.expireLog();
    await group.replaceDisk();
    await group.failOver();
    expect(names.filter((name) => group.store.maxOffsetInQueue(name, 0) !== 3)).toEqual([]);
  });

  it('replicates, but stays out of the SyncStateSet until requirements and transfers are complete', async () => {
    const group = await Group.start();
    await group.send('Orders');
    await group.expireLog();
    let isMet = false;
    let canCopy = false;
    group.slave.onCreated(({ core }) => {
      core.admission.require('condition', () => isMet);
      core.admission.addTransfer('copy', () => (canCopy ? Promise.resolve() : Promise.reject(new Error('not yet'))));
    });
    await group.replaceDisk();
    const expectOutside = async (missing: string): Promise<void> => {
      const { cluster } = group;
      expect(await cluster.world.run(4000, () => cluster.groupState()?.syncStateSet.length === 2)).toBe(false);
      expect(group.slave.service!.core.admission.missing()[0]).toBe(missing);
      expect(group.slave.service!.store.log.maxOffset()).toBe(group.store.log.maxOffset());
    };
    await expectOutside('condition');
    isMet = true;
    await expectOutside('copy');
    canCopy = true;
    await group.inSync(2);
    isMet = false;
    await group.inSync(1);
  });
});
