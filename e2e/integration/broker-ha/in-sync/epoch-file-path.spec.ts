import { Group } from '../../support/replica-group';

it('serves with a warning if storePathEpochFile is the parent of the commit log directory', async () => {
  const group = await Group.start({ storePathCommitLog: '/data/commitlog', storePathEpochFile: '/data' });
  await group.send('Orders');
  await group.failOver();
  expect(await group.send('Orders')).toMatchObject({ queueOffset: '1' });
  expect(group.cluster.world.trace.join()).toContain('storePathEpochFile names a directory');
});

it('does not start if storePathEpochFile is another directory', async () => {
  const { brokers, world } = Group.cluster({ storePathEpochFile: '/epochs' }, {});
  const node = brokers[0]!;
  node.machine.boot().files.makeDirs('/epochs');
  node.start();
  await world.run(1000);
  expect(node.problem).toContain('storePathEpochFile=/epochs/epochFileCheckpoint');
});
