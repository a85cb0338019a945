import type { Admin } from '@batonmq/admin';
import type { Message } from '@batonmq/client';
import type { SimulatedCluster } from '@batonmq/testing';
import { clientFixture } from './client-fixture';
import { settle } from './traffic';

/** Finds a message by its id and tracks it, as `mqadmin queryMsgById` does. */
export function tracker(cluster: SimulatedCluster, admin: Admin, topic: string) {
  async function track(id: string) {
    const [message] = await settle(cluster, admin.messages.byId(topic, id, { withHeld: true }));
    return settle(cluster, admin.track(topic, message!));
  }
  /** `state/reason` by group. */
  async function where(id: string) {
    const { groups } = await track(id);
    return Object.fromEntries(groups.map(({ group, state, reason }) => [group, `${state}/${reason}`]));
  }
  return { track, where };
}

export async function trackingFixture(brokerProperties: Record<string, string> = {}, brokers = 1) {
  const fixture = await clientFixture({ brokerProperties, brokers });
  const { cluster, admin, producer, run } = fixture;
  return {
    ...fixture,
    ...tracker(cluster, admin, 'orders'),
    pass: (ms: number) => cluster.world.run(ms),
    /** Sends a message, and gives consumers the time to commit it. @returns its id */
    async order(more: Partial<Message> = {}): Promise<string> {
      const { messageId } = await run(producer.send({ topic: 'orders', body: 'a book', ...more } as Message));
      await cluster.world.run(6000);
      return messageId;
    },
  };
}
