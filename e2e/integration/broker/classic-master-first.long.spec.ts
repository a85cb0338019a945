import { Admin } from '@batonmq/admin';
import type { Broker } from '@batonmq/broker';
import { RequestCode, ResponseCode } from '@batonmq/remoting';
import { SimulatedCluster, type SimulatedNode } from '@batonmq/testing';
import { coreOf } from '../support/metadata-group';
import { settle } from '../support/traffic';

type Node = SimulatedNode<Broker>;

const SIGHTING = '/store/classicMaster';
const CLASSIC_MASTER = { enableControllerMode: 'false', brokerRole: 'ASYNC_MASTER', brokerId: '0' };
const CLASSIC_SLAVE = { enableControllerMode: 'false', brokerRole: 'SLAVE', brokerId: '1' };

async function classicPair() {
  const keys = new Map<string, Record<string, string>>();
  const brokerPropertiesAt = (address: string) => keys.get(address) ?? {};
  const cluster = new SimulatedCluster({ seed: 1, brokers: 2, controllers: 1, brokerPropertiesAt });
  const [master, slave] = cluster.brokers as [Node, Node];
  /** Without keys, it starts in controller mode. */
  const restart = async (node: Node, more: Record<string, string> = {}): Promise<void> => {
    keys.set(node.machine.address, more);
    node.start();
    await cluster.world.run(8000);
  };
  for (const node of [...cluster.nameServers, ...cluster.controllers]) node.start();
  await restart(master, CLASSIC_MASTER);
  await restart(slave, CLASSIC_SLAVE);
  const { namesrvAddress: nameServers, controllerAddress: controllers } = cluster;
  const admin = new Admin({ host: cluster.client('tool'), nameServers, controllers });
  const findings = async () => (await settle(cluster, admin.doctor({ gracePeriodMs: 0 }))).findings;
  return { cluster, master, slave, restart, findings };
}

const roleOf = (node: Node): string => coreOf(node).role.current;

function answerConfig(node: Node, code: number, text = ''): void {
  const response = { code, body: Buffer.from(text) };
  coreOf(node).requests.intercept((request) => (request.code === RequestCode.GET_BROKER_CONFIG ? response : undefined));
}

describe('a slave that gets controller mode beside its running master', () => {
  it('waits and says why, also after that master has stopped and after a power loss, and then follows it', async () => {
    const { cluster, master, slave, restart, findings } = await classicPair();
    expect(await findings()).toEqual([]);
    await restart(slave);
    expect(cluster.world.trace.join('\n')).toMatch(`the classic master ${master.address} may have messages`);
    expect(await findings()).toMatchObject([
      { kind: 'modes-mixed', values: { classic: master.address, controlled: slave.address } },
    ]);
    await cluster.createTopic('Later', 1);
    master.kill();
    slave.crash();
    await restart(slave);
    expect(cluster.groupState()).toBeUndefined();
    expect((await findings()).map(({ what }) => what).join()).toMatch(
      `restart that master in controller mode next; if its store is lost, release this broker with: rm ${SIGHTING}`,
    );

    await restart(master);
    expect([roleOf(master), roleOf(slave)]).toEqual(['master', 'slave']);
    expect(coreOf(slave).topics.get('Later')).toBeDefined();
    expect(coreOf(slave).host.files.stat(SIGHTING)).toBeUndefined();
    expect(await findings()).toEqual([]);
  });

  it('is released by the operator, but not while that master answers', async () => {
    const { cluster, master, slave, restart } = await classicPair();
    const release = async (): Promise<void> => {
      coreOf(slave).host.files.remove(SIGHTING);
      await cluster.world.run(8000);
    };
    await restart(slave);
    await release();
    expect(roleOf(slave)).toBe('none');
    master.kill();
    await release();
    expect(roleOf(slave)).toBe('master');
  });

  it('goes by the route if access is denied', async () => {
    const { master, slave, restart } = await classicPair();
    answerConfig(master, ResponseCode.NO_PERMISSION);
    await restart(slave);
    expect(roleOf(slave)).toBe('none');
  });

  it('sees that master while the controllers are still down', async () => {
    const { cluster, master, slave, restart } = await classicPair();
    cluster.kill('controller-1');
    await restart(slave);
    master.kill();
    cluster.restart('controller-1');
    await cluster.world.run(10_000);
    expect(roleOf(slave)).toBe('none');
  });
});

describe('a broker does not wait', () => {
  it('as the former master, beside its classic slave, which doctor reports', async () => {
    const { master, restart, findings } = await classicPair();
    master.crash({ silent: true });
    await restart(master);
    expect(roleOf(master)).toBe('master');
    expect((await findings()).map(({ kind }) => kind)).toContain('modes-mixed');
  });

  it('for the stale route of a dead master', async () => {
    const { master, slave, restart } = await classicPair();
    master.crash({ silent: true });
    await restart(slave);
    expect(roleOf(slave)).toBe('master');
  });

  it.each(['brokerName=other', 'brokerClusterName=Other', 'brokerRole=SLAVE', 'enableControllerMode=true'])(
    'if the broker at the route answers with %s',
    async (key) => {
      const { master, slave, restart } = await classicPair();
      answerConfig(master, ResponseCode.SUCCESS, `brokerClusterName=DefaultCluster\nbrokerName=broker-a\n${key}`);
      await restart(slave);
      expect(roleOf(slave)).toBe('master');
    },
  );

  it("for another cluster's master of the same name that denies access", async () => {
    const { master, slave, restart } = await classicPair();
    answerConfig(master, ResponseCode.NO_PERMISSION);
    await restart(slave, { brokerClusterName: 'Other' });
    expect(roleOf(slave)).toBe('master');
  });

  it('for unreachable name servers; doctor then reports the two masters', async () => {
    const { cluster, master, slave, restart, findings } = await classicPair();
    cluster.partition([slave.name], ['namesrv-1']);
    await restart(slave);
    expect(roleOf(slave)).toBe('master');
    expect((await findings()).map(({ kind }) => kind)).toContain('modes-mixed');
    cluster.heal();
    await cluster.world.run(150_000);
    expect(await findings()).toMatchObject([{ kind: 'modes-mixed', values: { classic: master.address } }]);
    master.kill();
    await cluster.world.run(100);
    expect(await findings()).toEqual([]);
  });

  it('for a master that it saw before it returned to classic mode', async () => {
    const { master, slave, restart } = await classicPair();
    await restart(slave);
    master.kill();
    await restart(slave, CLASSIC_MASTER);
    await restart(slave);
    expect(roleOf(slave)).toBe('master');
  });
});
