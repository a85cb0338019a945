import { RequestCode } from '@batonmq/remoting';
import { limitPageCache } from '@batonmq/testing';
import { PopScenario } from '../../support/pop-scenario';
import { settle } from '../../support/raw-client';

const QUEUES = 1000;

// Regression: seed 134700401.
it('a scan of pop checkpoints that advances after each load is not taken for a stuck reader', async () => {
  const at = await PopScenario.start();
  const { cluster } = at;
  const topic = { topic: 'Orders', defaultTopic: 'TBW102', readQueueNums: QUEUES, writeQueueNums: QUEUES, perm: 6 };
  await at.ok(RequestCode.UPDATE_AND_CREATE_TOPIC, topic);
  for (let queueId = 0; queueId < QUEUES; queueId++) {
    await at.send('a', {}, { e: queueId });
    await at.pop({ queueId, invisibleTime: 3_600_000 });
  }
  await at.pass(5000);

  const violations: string[] = [];
  limitPageCache(cluster, 64 << 10, (violation) => violations.push(violation));
  const { store } = cluster.master!.service!;
  const holds = await settle(cluster, store.retention.findBelow(1));
  expect(holds.map(({ name }) => name)).toContain('popped messages');
  expect([store.reads.stuckReads, violations]).toEqual([0, []]);
});
