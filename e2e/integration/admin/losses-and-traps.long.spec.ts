import { Admin, type Finding } from '@batonmq/admin';
import { Consumer, Producer } from '@batonmq/client';
import type { Network } from '@batonmq/host';
import { Requests } from '@batonmq/protocol';
import { RemotingClient } from '@batonmq/remoting';
import { SimulatedCluster } from '@batonmq/testing';
import { CLOCK_WENT_BACK, allowErrorLogs } from '../support/error-logs';
import { settle } from '../support/traffic';

const DAY_MS = 86_400_000;
const topic = 'orders';

async function start(brokerProperties: Record<string, string> = {}) {
  const cluster = new SimulatedCluster({ seed: 1, brokers: 2, controllers: 1, brokerProperties, onErrorLog: () => {} });
  await cluster.start();
  await cluster.createTopic(topic, 1);
  const { world, namesrvAddress: nameServers } = cluster;
  const host = cluster.client('application');
  const admin = new Admin({ host, nameServers, controllers: cluster.controllerAddress });
  const master = cluster.master!;
  const kindsOf = (findings: readonly Finding[], mark = ''): string[] => findings.map(({ kind }) => kind + mark);
  /** Problems, warnings (`?`) and gaps (`…`), except for those that every such cluster has. */
  async function report(): Promise<string[]> {
    const { findings, warnings, notChecked } = await settle(cluster, admin.doctor({ gracePeriodMs: 0 }));
    const all = [...kindsOf(findings), ...kindsOf(warnings, '?'), ...kindsOf(notChecked, '…')];
    return all.filter((kind) => !/^(proxies-unknown|controller)/.test(kind));
  }
  expect(await report()).toEqual([]);
  const slave = cluster.brokers.find((node) => node !== master)!;
  return { cluster, world, host, nameServers, admin, master, slave, report };
}

it.each([
  ['', 0, []],
  [', also while store times are ahead', 365 * DAY_MS, ['store-times-ahead?']],
])('reports discarded transactions as a problem for a day%s', async (_, slipMs, others) => {
  allowErrorLogs(CLOCK_WENT_BACK);
  const { cluster, world, host, nameServers, report } = await start({
    transactionCheckInterval: '1000',
    transactionTimeOut: '1000',
    transactionCheckMax: '2',
  });
  const producer = new Producer({ host, nameServers, group: 'checkout', checkTransaction: async () => 'unknown' });
  world.shiftWallClocks(slipMs);
  await settle(cluster, producer.send({ topic, body: 'ordered' }));
  world.shiftWallClocks(-slipMs);
  await settle(
    cluster,
    producer.sendInTransaction({ topic, body: 'paid' }, async () => 'unknown'),
  );
  await world.run(10_000);
  expect(await report()).toEqual(['transactions-discarded', ...others]);
  world.shiftWallClocks(DAY_MS);
  expect((await report()).sort()).toEqual([...others, 'transactions-discarded?']);
});

describe('messages that expired unread', () => {
  async function expire() {
    const sizes = { mappedFileSizeCommitLog: String(1 << 20), maxMessageSize: String(1 << 18) };
    const scene = await start({ ...sizes, fileReservedTime: '72' });
    const { cluster, world, host, nameServers, admin, master } = scene;
    const producer = new Producer({ host, nameServers });
    let received = 0;
    async function consumeAll(): Promise<void> {
      const before = received;
      const consumer = new Consumer({ host, nameServers, group: 'billing', topic }, () => void received++);
      await settle(cluster, consumer.start());
      await settle(cluster, producer.send({ topic, body: 'order' }));
      await world.run(30_000, () => received > before);
      await world.run(1000);
      await settle(cluster, consumer.stop());
    }
    await consumeAll();
    for (let count = 0; count < 8; count++) {
      await settle(cluster, producer.send({ topic, body: host.random.bytes(200_000) }));
    }
    world.shiftWallClocks(4 * DAY_MS);
    await world.run(10_000);
    // By itself, a replica distrusts such a step of its clock for an hour.
    for (const { address } of cluster.brokers) await settle(cluster, admin.brokers.deleteExpiredCommitLog(address));
    await world.run(60_000, () => master.service!.store.log.minOffset() > 0);
    return { ...scene, consumeAll };
  }

  it('are a problem for a day, although the group has moved past them', async () => {
    const { world, report, consumeAll } = await expire();
    expect(await report()).toEqual(['messages-expired', 'no-consumers?']);
    await consumeAll();
    expect(await report()).toEqual(['messages-skipped']);
    world.shiftWallClocks(DAY_MS);
    expect(await report()).toEqual([]);
  });

  it('become a warning after a day if the group stays offline', async () => {
    const { world, report } = await expire();
    await world.run(1000);
    world.shiftWallClocks(DAY_MS);
    expect(await report()).toEqual(['no-consumers?', 'messages-expired?']);
  });
});

it('warns of a topic without a writable queue, and of a slave that differs in any key', async () => {
  const { cluster, admin, master, slave, report } = await start();
  const config = { topicName: topic, readQueueNums: 1, writeQueueNums: 1, perm: 4 };
  await settle(cluster, admin.topics.save(master.address, config));
  await settle(cluster, admin.brokers.updateConfig(slave.address, 'brokerPermission', '4'));
  expect(await report()).toEqual(['other-settings-differ?', 'topics-unwritable?']);
});

it('warns of consumers that share a client id', async () => {
  const { cluster, master, report } = await start();
  const consumerDataSet = [{ groupName: 'billing', messageModel: 'CLUSTERING', subscriptionDataSet: [] }];
  const join = (machine: string, clientID: string) => {
    const heartbeat = Requests.Heartbeat.request({}, { clientID, consumerDataSet });
    return settle(cluster, new RemotingClient(cluster.client(machine)).invoke(master.address, heartbeat, 3000));
  };
  await join('first', '172.17.0.2@1');
  await join('second', '172.17.0.3@1');
  expect(await report()).toEqual([]);
  await join('third', '172.17.0.2@1');
  expect(await report()).toEqual(['client-ids-shared?']);
});

it("reports a slave's closed replication port, unless it can reach none", async () => {
  const { world, master, slave, report } = await start();
  world.closePort(slave.name, 10912);
  expect(await report()).toEqual(['replication-port-closed']);
  world.closePort(master.name, 10912);
  expect(await report()).toContain('replication-ports-unknown…');
});

it('warns two weeks before a certificate expires, and names each server that uses it', async () => {
  const { cluster, world, host, admin, report } = await start();
  const expiresMs = Math.round(host.clock.wallMs()) + 15 * DAY_MS;
  const everyNetwork = Object.getPrototypeOf(host.network) as Network;
  everyNetwork.certificateExpiries = () => [expiresMs + DAY_MS, expiresMs];
  try {
    expect(await report()).toEqual([]);
    world.shiftWallClocks(2 * DAY_MS);
    const { findings, warnings } = await settle(cluster, admin.doctor({ gracePeriodMs: 0 }));
    const addresses = [...cluster.nameServers, ...cluster.controllers, ...cluster.brokers].map((one) => one.address);
    const { values } = warnings.find(({ kind }) => kind === 'certificate-expiring')!;
    expect(String(values['addresses']).split(', ').sort()).toEqual(addresses.sort());
    expect(findings).toEqual([]);
  } finally {
    delete everyNetwork.certificateExpiries;
  }
});
