import type { Files } from '@batonmq/host';
import { RequestCode, type RemotingCommand } from '@batonmq/remoting';
import { settle } from '../../support/raw-client';
import { Group, type BrokerNode } from '../../support/replica-group';

function copyTree(files: Files, from: string, to: string): void {
  if (files.stat(from)?.kind === 'file') return files.replace(to, files.readAll(from)!);
  files.removeTree(to);
  files.makeDirs(to);
  for (const name of files.list(from)) copyTree(files, `${from}/${name}`, `${to}/${name}`);
}

const logEnd = (node: BrokerNode): number => node.service!.store.log.maxOffset();

/** Both replicas are stopped. The only member of the SyncStateSet has 20 of 40 messages; the other replica has all. */
async function restoreMaster(allAckInSyncStateSet = 'true') {
  const group = await Group.start({ allAckInSyncStateSet, fileReservedTime: '72' });
  const { cluster, master, slave } = group;
  const sendAndCopy = async (from: string, to: string): Promise<void> => {
    await group.send('Orders', 20);
    await cluster.until('the slave has all', 5000, () => logEnd(slave) === logEnd(master));
    await settle(cluster, slave.stop());
    await group.inSync(1);
    await settle(cluster, master.stop());
    copyTree(master.machine.boot().files, from, to);
    master.kill();
  };
  await sendAndCopy('/store', '/backup');
  await cluster.start();
  await sendAndCopy('/backup', '/store');
  const elect = (node: BrokerNode, unclean: boolean): Promise<RemotingCommand> => {
    const header = {
      clusterName: 'DefaultCluster',
      brokerName: 'broker-a',
      brokerId: String(cluster.brokerIdOf(node.name)),
      designateElect: 'true',
      unclean: String(unclean),
    };
    return group.invoke(RequestCode.CONTROLLER_ELECT_MASTER, header, '', cluster.controllerAddress);
  };
  return { group, cluster, restored: master, intact: slave, elect };
}

describe('a master restored from an older backup', () => {
  it.each(['true', 'false'])(
    'is not elected over a replica that has more (allAckInSyncStateSet=%s)',
    async (allAck) => {
      const { group, cluster, restored, intact, elect } = await restoreMaster(allAck);
      restored.start();
      await cluster.world.run(2000);
      intact.start();
      expect(await cluster.world.run(15_000, () => cluster.master !== undefined)).toBe(false);
      expect((await elect(restored, false)).remark).toMatch(
        /lacks acknowledged messages.*mqadmin electMaster .* --unclean/,
      );
      expect(await elect(intact, true)).toMatchObject({ code: 0 });
      await group.inSync(2);
      expect(group.count('Orders')).toBe(40);
    },
  );

  it('is elected if the operator forces it', async () => {
    const { cluster, restored, intact, elect } = await restoreMaster();
    for (const node of [intact, restored]) node.start();
    await cluster.world.run(2000);
    expect(await elect(restored, true)).toMatchObject({ code: 0 });
    await cluster.until('it is master', 5000, () => cluster.master === restored);
  });

  it('is elected if no other replica returns', async () => {
    const { group, restored } = await restoreMaster();
    restored.start();
    await group.inSync(1);
    expect(group.count('Orders')).toBe(20);
  });
});
