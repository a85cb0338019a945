import { isLmqTopic } from '@batonmq/broker-store/internals';
import { Requests } from '@batonmq/protocol';
import { ResponseCode, type RequestRouter, type Response } from '@batonmq/remoting';
import type { BrokerCore } from '../../core/core';

const done = (): Response => ({ code: ResponseCode.SUCCESS });

/** Handlers that free disk space (broker.md 11). */
export function cleaning(
  router: RequestRouter,
  { host, store, topics, role }: Pick<BrokerCore, 'host' | 'store' | 'topics' | 'role'>,
): void {
  router.handle(Requests.DeleteExpiredCommitLog, async () => {
    const { deletedFiles, obstacle } = await store.deleteExpired();
    if (obstacle === undefined) return done();
    host.log.warn({ deletedFiles, obstacle }, 'deleteExpiredCommitLog has kept a file that is due for deletion');
    // RocketMQ's tool stops at the first error, and would not clean the remaining brokers. Ours fails on the remark.
    return { ...done(), remark: `the oldest file was kept, because ${obstacle} (files deleted: ${deletedFiles})` };
  });
  // No-op: consume queues are cleaned together with the commit log.
  router.handle(Requests.CleanExpiredConsumeQueue, done);
  router.handle(Requests.CleanUnusedTopic, async () => {
    // Slaves apply the master's deletions, so that queue offsets stay the same on all replicas.
    if (role.current !== 'master') return done();
    const stored = new Set([...store.topicQueues].map(({ topic }) => topic));
    await topics.delete(
      [...stored].filter((one) => topics.get(one) === undefined && !isLmqTopic(one) && !topics.isSystem(one)),
    );
    return done();
  });
}
