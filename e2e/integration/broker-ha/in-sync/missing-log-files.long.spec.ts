import { allowErrorLogs } from '../../support/error-logs';
import { settle } from '../../support/raw-client';
import { Group, removeFiles, type BrokerNode } from '../../support/replica-group';

const removeOldest = (node: BrokerNode, count: number): void =>
  removeFiles(node, '/store/commitlog', (_, index) => index < count);
const repaired = ({ cluster }: Group): Promise<void> =>
  cluster.until('no damage', 120_000, () =>
    cluster.brokers.every((one) => one.service?.store.damage.ranges.length === 0),
  );

beforeEach(() => allowErrorLogs(/corrupt range|corrupt queue units/));

describe('a queue that is rebuilt while log files are missing', () => {
  it.each([
    ['the oldest two, which the slave has', [0, 1], 0],
    ['the oldest three, of which the slave lacks one', [0, 1, 2], 1],
    ['three in the middle', [2, 3, 4], 0],
  ])('has their messages after the repair: %s', async (_title, missing, ofSlave) => {
    const group = await Group.start({ fileReservedTime: '72' });
    const { cluster, master, slave } = group;
    for (let i = 0; i < 2; i++) await group.fill();
    await group.send('Other');
    await cluster.world.run(3000);
    for (const node of [slave, master]) await settle(cluster, node.stop());
    allowErrorLogs(/segments are missing/);
    removeFiles(master, '/store/commitlog', (_, index) => missing.includes(index));
    removeFiles(master, '/store/consumequeue', (name) => name === 'Filler');
    removeOldest(slave, ofSlave);
    master.start();
    await group.inSync(1);
    expect(group.store.minOffsetInQueue('Filler', 0)).toBe(0);
    slave.start();
    await group.inSync(2);
    await repaired(group);
    const left = 24 - slave.service!.store.minOffsetInQueue('Filler', 0);
    await cluster.until('all are readable', 5000, () => group.count('Filler') === left);
  });
});

describe('a queue whose last messages were in deleted files, and are newer than the manifest', () => {
  it.each([
    ['kill', 1],
    ['kill', 2],
    ['power', 1],
    ['power', 2],
  ])('continues at its offset after a loss of %s and %i starts', async (lost, starts) => {
    const group = await Group.start({ fileReservedTime: '72' }, { brokers: 1 });
    const { cluster, master } = group;
    await group.send('Idle', 3);
    await settle(cluster, master.stop());
    master.start();
    await group.inSync(1);
    // A start writes the manifest within a second.
    await cluster.world.run(2000);
    await group.send('Idle', 2);
    await group.send('New', 2);
    await group.fill();
    await cluster.world.run(3000);
    master.kill();
    if (lost === 'power') {
      // The kernel has written the units, as it does within half a minute.
      const { files } = master.machine.boot();
      for (const topic of ['Idle', 'New']) {
        const queue = `/store/consumequeue/${topic}/0`;
        for (const name of files.list(queue)) files.open(`${queue}/${name}`, 'write').datasyncSync();
        for (const directory of [queue, `/store/consumequeue/${topic}`, '/store/consumequeue']) {
          files.syncDir(directory);
        }
      }
      master.crash();
    }
    removeOldest(master, 2);
    for (let i = 0; i < starts; i++) {
      master.kill();
      master.start();
      await cluster.world.run(3000);
    }
    await cluster.until(
      'the files expire',
      30_000,
      () => cluster.master !== undefined && group.store.log.minOffset() > 0,
    );
    await repaired(group);
    expect(await group.send('Idle')).toMatchObject({ queueOffset: '5' });
    expect(await group.send('New')).toMatchObject({ queueOffset: '2' });
  });

  it.each(['master', 'slave'])('has the same offsets on both replicas if the %s has lost its units', async (which) => {
    const group = await Group.start({ fileReservedTime: '72', allAckInSyncStateSet: 'true' });
    const { cluster, master, slave } = group;
    await group.send('Idle', 3);
    for (const node of [slave, master]) await settle(cluster, node.stop());
    for (const node of [master, slave]) node.start();
    await group.inSync(2);
    await cluster.world.run(2000);
    await group.send('Idle', 2);
    await group.fill();
    await cluster.world.run(3000);
    const [loser, other] = which === 'master' ? [group.master, group.slave] : [group.slave, group.master];
    const order = [group.master, group.slave];
    for (const node of order) node.kill();
    const file = loser.machine.boot().files.open(`/store/consumequeue/Idle/0/${'0'.repeat(20)}`, 'write');
    file.writeSync(Buffer.alloc(40), 0, 40, 60);
    file.datasyncSync();
    // The power loss may also tear the key index, which is then rebuilt.
    allowErrorLogs(/key index is corrupt/);
    loser.crash();
    for (const node of [loser, other]) removeOldest(node, 2);
    for (const node of order) {
      node.start();
      await cluster.world.run(3000);
    }
    await group.inSync(2);
    await repaired(group);
    expect(await group.send('Idle')).toMatchObject({ queueOffset: '5' });
    await group.failOver();
    expect(group.count('Idle')).toBe(1);
    expect(await group.send('Idle')).toMatchObject({ queueOffset: '6' });
  });
});

it('more than a thousand missing oldest files are repaired from the replica that has them', async () => {
  const group = await Group.start({ fileReservedTime: '72' });
  const { cluster, master, slave } = group;
  const body = 'x'.repeat(group.store.log.fileSize / 2);
  for (let i = 0; i < 1100; i++) await group.send('Filler', 1, {}, { body });
  await cluster.world.run(3000);
  for (const node of [slave, master]) await settle(cluster, node.stop());
  removeOldest(master, 1090);
  for (const node of [master, slave]) node.start();
  await group.inSync(2);
  await repaired(group);
  expect(master.service!.store.log.minOffset()).toBe(0);
  expect(group.count('Filler')).toBe(1100);
}, 120_000);
