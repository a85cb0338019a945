import type { ConsumerOptions, Delivery, Message } from '@batonmq/client';
import { codeOf, textOf } from '@batonmq/host';
import { clientFixture, text } from '../../support/client-fixture';

export const FILE_BYTES = 16_384;
/** Two cleaning passes, and the time that a slave waits for its master. */
export const PASSES_MS = 30_000;
export const DAYS_MS = 4 * 86_400_000;

/**
 * A group with no durability key set, which keeps no files unless it is told to. The group `billing` has read the first
 * message of `orders`, and is offline.
 */
export async function fillingDisk(options: Parameters<typeof clientFixture>[0] = {}) {
  const unset = { allAckInSyncStateSet: undefined, flushDiskType: undefined, haMaxTimeSlaveNotCatchup: undefined };
  const brokerProperties = {
    ...unset,
    recallMessageEnable: 'true',
    keepFilesInNewGroup: 'false',
    ...options.brokerProperties,
  };
  const fixture = await clientFixture({ pace: 'default', network: { lossRate: 0 }, ...options, brokerProperties });
  const { cluster, producer, admin, run } = fixture;
  const master = () => cluster.master!.service!;
  let sent = 0;

  /** Runs a consumer until it has had time to commit. @returns the bodies, without their padding */
  async function catchUp(more: Partial<ConsumerOptions> = {}, handle = (_: Delivery): void => {}): Promise<string[]> {
    const bodies: string[] = [];
    const consumer = await fixture.consume({ from: 'first', ...more }, (message) => {
      bodies.push(text(message).trim());
      handle(message);
    });
    consumer.on('error', () => {});
    await cluster.world.run(7000);
    await run(consumer.stop());
    return bodies;
  }

  /** Sends messages of a quarter of a log file each. @returns their bodies */
  async function sendFiles(
    files: number,
    message: Partial<Pick<Message, 'topic' | 'queueId' | 'keys' | 'liteTopic' | 'delayMs'>> = {},
  ): Promise<string[]> {
    const bodies = Array.from({ length: 4 * files }, () => `m${sent++}`);
    for (const body of bodies) await run(producer.send({ topic: 'orders', body: body.padEnd(3700), ...message }));
    return bodies;
  }

  /** Lets other programs use the disks up to this usage. */
  function fillTo(percent: number, nodes = cluster.brokers): void {
    for (const { machine } of nodes) machine.disk.foreignBytes = (machine.disk.capacityBytes * (percent - 0.5)) / 100;
  }

  /** The error of a send; empty if it succeeds. */
  const rejection = (): Promise<string> =>
    run(producer.send({ topic: 'orders', body: 'probe' })).then(
      () => '',
      (error: unknown) => `${codeOf(error)} ${textOf(error)}`,
    );

  /** Does what the command in the rejection of a send does. @returns that command */
  async function followAdvice(): Promise<string> {
    const [command = ''] =
      /mqadmin giveUpMessages -b broker-a( -[\w-]+ [\w%'-]+)+(?= -n )/.exec(await rejection()) ?? [];
    const words = command.replaceAll("'", '').split(' ');
    const valueOf = (flag: string) => (words.includes(flag) ? words[words.indexOf(flag) + 1] : undefined);
    const pending = valueOf('--pending');
    const whose = pending === undefined ? { topic: valueOf('-t') ?? '', group: valueOf('-g') } : { pending };
    await run(admin.brokers.giveUpMessages(cluster.master!.address, whose));
    return words.slice(4).join(' ');
  }

  await fixture.send('first');
  await catchUp();
  return {
    ...fixture,
    master,
    catchUp,
    sendFiles,
    /** Sends more small messages than a consumer fetches ahead, so that one that is stuck stops pulling. */
    async fillBuffer(topic: string): Promise<void> {
      const batch = Array.from({ length: 25 }, () => ({ topic, body: 'small' }));
      for (let count = 0; count < 56; count++) await run(producer.sendBatch(batch));
    },
    fillTo,
    rejection,
    followAdvice,
    address: cluster.master!.address,
    pass: (ms = PASSES_MS) => cluster.world.run(ms),
    /** How many files each replica has deleted. */
    deletedFiles: () => cluster.brokers.map(({ service }) => service!.store.log.minOffset() / FILE_BYTES),
    /** How many files each replica has. */
    files: () =>
      cluster.brokers.map(({ service }) => {
        const { log } = service!.store;
        return Math.ceil((log.maxOffset() - log.minOffset()) / FILE_BYTES);
      }),
    /** Lets four days pass, and the brokers delete what they want to. */
    async passDays(inOrder = cluster.brokers): Promise<void> {
      cluster.world.shiftWallClocks(DAYS_MS);
      // A step of the clock counts only after an hour.
      for (const { service } of cluster.brokers) {
        Object.assign(service!.store.expiryClock, { trustedOffsetMs: Infinity });
      }
      for (const { address } of inOrder) {
        await run(admin.brokers.deleteExpiredCommitLog(address)).catch(() => {});
      }
    },
    metric: (name: string) => [
      ...(master()
        .metrics.find((one) => one.name === name)!
        .read() as []),
    ],
    /** The findings of `doctor` about what holds the space. */
    holders: async () => {
      const { findings } = await run(admin.doctor({ gracePeriodMs: 0 }));
      return findings.filter(({ kind }) => kind.startsWith('space-held'));
    },
  };
}
