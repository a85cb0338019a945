// BATONMQ_E2E_SCREENSHOTS=<directory> saves every view; BATONMQ_E2E_WRITE=1 renews docs/images/console-history.png.
import { join } from 'node:path';
import { Admin } from '@batonmq/admin';
import { Producer } from '@batonmq/client';
import { LocalCluster } from 'batonmq';
import { eventually } from '../../harness/deadline';
import { E2E_ROOT } from '../../harness/paths';
import { interopSuite } from '../../harness/jest/interop-suite';
import { useScene } from './support/scene';
import { soon } from './support/tab';

const PICTURE = join(E2E_ROOT, '../docs/images/console-history.png');
const LIMIT_MS = 60_000;

interopSuite('the console names the cause and the loss of', ['chromium'], () => {
  const brokerProperties = {
    allAckInSyncStateSet: 'true',
    haTruncateBelowConfirm: 'true',
  };
  const scene = useScene((directory) => new LocalCluster({ directory, brokers: 2, brokerProperties }));
  let admin: Admin;

  const inSync = (count: number) =>
    eventually(LIMIT_MS, `${count} replicas are in sync`, async () => {
      const group = await scene.cluster.replicaGroup();
      return group?.inSync.length === count && group.inSync.every(({ alive }) => alive) && group;
    });
  const newestIs = (expected: RegExp) =>
    eventually(LIMIT_MS, `the newest incident matches ${expected}`, async () =>
      expected.test(await scene.tab.page.locator('.timeline > li').first().innerText()),
    );
  async function roles() {
    const { inSync: members, masterBrokerId } = await inSync(2);
    const { brokerId: slaveId, brokerAddress } = members.find(({ brokerId }) => brokerId !== masterBrokerId)!;
    const slave = scene.cluster.nodes.find(({ address }) => address === brokerAddress)!;
    return { master: await scene.cluster.masterNode(), slave, slaveId };
  }
  async function send(count: number): Promise<void> {
    const producer = new Producer({ nameServers: scene.cluster.namesrvAddress, sendTimeoutMs: LIMIT_MS });
    for (let n = 0; n < count; n++) await producer.send({ topic: 'orders', body: Buffer.alloc(1024) });
    await producer.stop();
  }

  beforeAll(async () => {
    admin = new Admin({ nameServers: scene.cluster.namesrvAddress });
    scene.defer(() => admin.stop());
    await scene.cluster.createTopic('orders', 2);
    await send(10);
    await scene.tab.page.goto('/failovers');
  });

  it('a planned switch', async () => {
    await admin.electMaster('DefaultCluster', 'broker-a', (await roles()).slaveId);
    await newestIs(/took over.*\nPlanned switch\nNo loss\n/);
  });

  it.each([
    ['a routine restart', 'SIGTERM', 'Graceful stop'],
    ['a crash', 'SIGKILL', 'Crash'],
    ['a freeze', 'SIGSTOP', 'Not responding'],
  ] as const)('%s', async (_, signal, cause) => {
    const { cluster } = scene;
    const { master } = await roles();
    await cluster.kill(master.name, signal);
    await newestIs(new RegExp(`took over.*\\n${cause}\\nNo loss\\n[^]*No master for \\d[^]*${master.address}`));
    await (signal === 'SIGSTOP' ? cluster.kill(master.name, 'SIGCONT') : cluster.restart(master.name));
  });

  it('an outage without an election, and then of an unclean election', async () => {
    const { cluster, tab } = scene;
    const { master, slave, slaveId } = await roles();
    await cluster.kill(slave.name, 'SIGTERM');
    await inSync(1);
    await send(50);
    await cluster.kill(master.name);
    await newestIs(/^broker-a has no master\nCrash\nNo loss so far\n[^]*so far[^]*No replica could be elected/);
    await tab.check('outage');
    await tab.click('Overview');
    await tab.sees(/^all replicas of broker-a are down/);
    await tab.sees('Critical');
    await tab.check('outage-findings');
    const help = await tab.card('Health').getByRole('link', { name: 'Troubleshooting' }).first().getAttribute('href');
    expect(help).toBe('/help/en.html#no-master');
    for (const [language, heading] of [
      ['en', 'No master'],
      ['zh-CN', '没有主节点'],
    ]) {
      await tab.page.goto(`/help/${language}.html#no-master`);
      expect(await tab.page.locator('h2:target').innerText()).toBe(heading);
    }

    await tab.page.goto('/failovers');
    await cluster.restart(slave.name);
    await eventually(LIMIT_MS, 'the slave is elected', () =>
      admin.controllers.elect('DefaultCluster', 'broker-a', slaveId, true).then(() => true),
    );
    await newestIs(/took over.*\nCrash\nForced election\n(Lost|Loss possible)/);
    await cluster.restart(master.name);
    await newestIs(/Forced election\nLost \d[\d.]* KiB\n[^]*truncated \d/);
    await inSync(2);
    await soon('the changes', async () =>
      expect((await tab.rows('SyncStateSet changes')).slice(0, 2).map((row) => row.slice(3, 5))).toEqual([
        ['Caught up', master.address],
        ['Graceful stop', slave.address],
      ]),
    );
    if (process.env['BATONMQ_E2E_WRITE'] === '1') await tab.page.screenshot({ path: PICTURE });
    await tab.check('incidents');
    await tab.click('Overview');
    await tab.sees(/^Lost \d/, tab.card('Latest failovers'));
    await tab.check('recovered');
    await tab.click('Failovers');
    // The topics of a dead group cannot be listed.
    expect(tab.takeErrors().filter((error) => !/status of (404|502)/.test(error))).toEqual([]);
  });

  it('a lost quorum of controllers, in a banner', async () => {
    const { cluster, tab } = scene;
    const majority = cluster.nodes.filter(({ kind }) => kind === 'namesrv').slice(0, 2);
    for (const { name } of majority) await cluster.kill(name);
    await tab.sees('Too few controllers respond');
    await tab.sees(/^No failover is possible/);
    await tab.check('no-quorum');
    for (const { name } of majority) await cluster.restart(name);
    await tab.page.getByText('Too few controllers respond').waitFor({ state: 'hidden' });
    await inSync(2);
    expect(tab.takeErrors().filter((error) => !/status of (404|502)/.test(error))).toEqual([]);
  });

  it('a broker on its own page, but connects to no other address', async () => {
    const { tab } = scene;
    const { master, slaveId } = await roles();
    await tab.click(master.address, tab.card('SyncStateSet changes'));
    await soon('its slave', async () =>
      expect((await tab.rows('Connected slaves')).map(([slave]) => slave)).toEqual([`Replica ${slaveId}`]),
    );
    await tab.fill({ 'Search keys': 'haTruncate' });
    await soon('its key', async () =>
      expect(await tab.rows('Configuration')).toEqual([['haTruncateBelowConfirm', 'true']]),
    );
    await tab.check('broker');
    const input = encodeURIComponent(JSON.stringify({ address: scene.cluster.namesrvAddress.split(';')[0] }));
    expect((await tab.page.request.get(`/api/brokerConfig?input=${input}`)).status()).toBe(404);
  });
});
