import { allowErrorLogs } from '../support/error-logs';
import { Group } from '../support/replica-group';

it('a master resumes after a failed write although its log has a tail that only a slave can confirm', async () => {
  allowErrorLogs(/\(simulated\)/);
  // A retransmission takes longer than this timeout.
  const keys = { minInSyncReplicas: '2', slaveTimeout: '50' };
  const group = await Group.start(keys, { brokers: 2, pace: 'default', network: { lossRate: 0 } });
  const { cluster, master, slave } = group;
  await group.send('Orders');
  slave.machine.freeze(1e6);
  expect(await group.trySend('Orders', {})).toMatchObject({ code: 12 });
  master.machine.disk.failWrites('DISK_FULL', (path) => path.includes('commitlog'));
  expect(await group.trySend('Orders', {})).not.toMatchObject({ code: 0 });
  slave.kill();
  master.machine.disk.heal();
  await cluster.world.run(5000);
  slave.start();
  await group.inSync(2);
  await group.send('Orders');
});
