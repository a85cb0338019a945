import { replicaLogConformance, type ReplicaLogFixture } from '@batonmq/broker-ha/conformance';
import { MessageStore } from '@batonmq/broker-store';
import { World, type SimMachine } from '@batonmq/simulator';

const HOST = { host: '127.0.0.1', port: 10911 };

describe.each(['ASYNC_FLUSH', 'SYNC_FLUSH'] as const)('the log of a store with %s', (flushDiskType) => {
  let world: World;
  let machines = 0;

  async function open(machine: SimMachine): Promise<ReplicaLogFixture> {
    const sizes = { mappedFileSizeCommitLog: 1 << 16, maxMessageSize: 1 << 12, maxHashSlotNum: 16, maxIndexNum: 64 };
    const options = {
      storePathRootDir: '/store',
      storeHost: HOST,
      enableControllerMode: true,
      flushDiskType,
      ...sizes,
    };
    const store = new MessageStore(machine.boot(), options);
    await store.load();
    await store.start();
    const message = {
      topic: 'Orders',
      queueId: 0,
      properties: '',
      flag: 0,
      sysFlag: 0,
      bornTimestamp: 0,
      bornHost: HOST,
    };
    return {
      log: store.log,
      write: (text) =>
        store.put({ ...message, reconsumeTimes: 0, preparedTransactionOffset: 0, body: Buffer.from(text) }),
      restart: ({ powerLoss }) => {
        if (powerLoss) machine.crash();
        else machine.kill();
        return open(machine);
      },
    };
  }

  async function simulate(run: () => Promise<void>): Promise<void> {
    world = new World({ seed: 1 });
    let isDone = false;
    const result = run().finally(() => {
      isDone = true;
    });
    await Promise.all([result, world.run(600_000, () => isDone).then(() => expect(isDone).toBe(true))]);
  }

  replicaLogConformance(
    (name, run) => it(name, () => simulate(run)),
    () => open(world.machine(`m${++machines}`)),
  );
});
