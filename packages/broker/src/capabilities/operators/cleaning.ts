import { isLmqTopic } from '@batonmq/broker-store/internals';
import { Requests } from '@batonmq/protocol';
import { ResponseCode, type RequestRouter, type Response } from '@batonmq/remoting';
import type { BrokerCore } from '../../core/core';

const done = (): Response => ({ code: ResponseCode.SUCCESS });

/** Handlers that free disk space (broker.md 11). */
export function cleaning(
  router: RequestRouter,
  { store, topics, role }: Pick<BrokerCore, 'store' | 'topics' | 'role'>,
): void {
  router.handle(Requests.DeleteExpiredCommitLog, async () => {
    await store.deleteExpired();
    return done();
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
