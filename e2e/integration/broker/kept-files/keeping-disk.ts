import type { Broker } from '@batonmq/broker';
import type { SimulatedNode } from '@batonmq/testing';
import { FILE_BYTES, fillingDisk } from '../full-disk/filling-disk';

export const QUEUES = { readQueueNums: 1, writeQueueNums: 1, perm: 6 };
export const KEPT = '/store/kept';

type Node = SimulatedNode<Broker>;

/** Like `fillingDisk`, for a pair that keeps files, as every new group does. It also has the topic `audit`. */
export async function keepingDisk(options: Parameters<typeof fillingDisk>[0] = {}) {
  const brokerProperties = { keepFilesInNewGroup: undefined, ...options.brokerProperties };
  const at = await fillingDisk({ brokers: 2, ...options, brokerProperties });
  const { cluster } = at;
  await cluster.createTopic('audit', 1);
  let sent = 0;

  /** Writes and consumes log files, and has the brokers delete what they can of them. */
  async function squeeze(files = 3): Promise<void> {
    await at.sendFiles(files);
    await at.catchUp();
    at.fillTo(87);
    await at.pass();
    at.fillTo(0);
  }

  return {
    ...at,
    squeeze,
    /** Sends small messages to `audit`. @returns their bodies */
    async record(count: number, more: object = {}): Promise<string[]> {
      const bodies = Array.from({ length: count }, () => `a${sent++}`);
      for (const body of bodies) await at.run(at.producer.send({ topic: 'audit', body, keys: body, ...more }));
      return bodies;
    },
    readAudit: (group = 'auditors') => at.catchUp({ topic: 'audit', group }),
    setAttributes: (topicName: string, attributes: string) =>
      at.run(at.admin.topics.save(cluster.master!.address, { topicName, ...QUEUES, attributes })),
    slave: (): Node => cluster.brokers.find((node) => node !== cluster.master)!,
    keptNames: (node: Node): string[] => node.service!.core.host.files.list(KEPT).filter((name) => /^\d/.test(name)),
    states: () => cluster.brokers.map(({ service }) => service?.core.kept.state),
    /** Lets hours pass at once, and without a cleaning hour. */
    age(hours: number): void {
      cluster.world.shiftWallClocks(hours * 3_600_000);
      for (const { service } of cluster.brokers) {
        Object.assign(service!.store.expiryClock, { trustedOffsetMs: Infinity });
      }
    },
    /** Gives a broker a real capacity, with so many log files left until a share of it is used. */
    limitDisk(node: Node, share: number, roomFiles = 0): void {
      const { disk } = node.machine;
      disk.capacityBytes = 4 << 20;
      disk.foreignBytes = Math.floor(share * disk.capacityBytes - disk.usedBytes() - roomFiles * FILE_BYTES);
    },
    /** Kills the master, and waits for the next. */
    async failOver(): Promise<Node> {
      const former = cluster.master!;
      former.kill();
      await at.until(() => cluster.master !== undefined && cluster.master !== former);
      return former;
    },
    /** Changes the files of a broker while it is down. */
    async restart(node: Node, change: (files: ReturnType<Node['machine']['boot']>['files']) => void): Promise<void> {
      node.kill();
      change(node.machine.boot().files);
      node.kill();
      node.start();
      await at.until(() => node.service !== undefined);
    },
  };
}

export type KeepingDisk = Awaited<ReturnType<typeof keepingDisk>>;
