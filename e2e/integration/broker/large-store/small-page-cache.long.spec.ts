// Regression: seed 110527050. A reader that starts over after each load never ends if its pages do not fit the cache.
import { TIMER_TOPIC } from '@batonmq/message';
import { RequestCode } from '@batonmq/remoting';
import { limitPageCache } from '@batonmq/testing';
import { switchMaster } from '../../support/raw-client';
import { ColdGroup, range } from './cold-group';

async function shrinkPageCaches(cold: ColdGroup): Promise<void> {
  await cold.age();
  limitPageCache(cold.cluster, 128 << 10, (violation) => cold.violations.push(violation));
}

it('an inherited transaction is committed although its search covers more index files than the cache holds', async () => {
  const cold = await ColdGroup.start(1, { maxHashSlotNum: '32', maxIndexNum: '16' });
  const halves = await cold.all(2, (index) =>
    cold.send('Orders', 0, { TRAN_MSG: 'true', PGROUP: 'shop', UNIQ_KEY: `t${index}` }, 4),
  );
  const end = (index: number, commitOrRollback: number, fromTransactionCheck: boolean) => {
    const { queueOffset, msgId } = halves[index]!.extFields;
    const half = { tranStateTableOffset: queueOffset, commitLogOffset: parseInt(String(msgId).slice(16), 16) };
    return cold.invoke(RequestCode.END_TRANSACTION, {
      producerGroup: 'shop',
      ...half,
      commitOrRollback,
      fromTransactionCheck,
    });
  };
  await cold.run(end(1, 12, true));
  await cold.all(1000, (index) => cold.send('Other', 0, { UNIQ_KEY: `o${index}` }, 0, 'm'));
  await switchMaster(cold.cluster);
  await shrinkPageCaches(cold);

  const responses = await cold.all(4, (index) => end(index % 2, 8, false));
  await cold.cluster.world.run(1000);
  expect(responses.map(({ code }) => code)).toEqual([0, 0, 0, 0]);
  expect([cold.broker.store.maxOffsetInQueue('Orders', 0), cold.violations]).toEqual([2, []]);
});

it('the scan of pop checkpoints keeps what it has read when a load interrupts it', async () => {
  const cold = await ColdGroup.start(1, { accessMessageInMemoryMaxRatio: '0', fileReservedTime: '72' });
  // Checkpoints that lie this far apart take a read each.
  for (const _ of range(150)) {
    await cold.run(cold.send('Orders', 0, {}, 0, 'x'.repeat(20_000)));
    await cold.run(cold.pop());
  }
  await shrinkPageCaches(cold);

  const { store } = cold.broker;
  const { reads } = store;
  // Other readers can evict what an interrupted attempt has read, so the next one must not need it again.
  const scan = (count: number) => store.scan(TIMER_TOPIC, 0, 0, count, 1 << 20);
  await cold.run(Promise.resolve(reads.complete(() => scan(1))));
  const { count } = reads.attempt(() => scan(100));
  expect(count).toBeGreaterThan(0);
  expect(count).toBeLessThan(100);

  const holds = await cold.run(store.retention.findBelow(store.log.fileSize));
  expect(holds.map(({ name }) => name)).toContain('popped messages');
  expect([reads.stuckReads, cold.violations]).toEqual([0, []]);
});
