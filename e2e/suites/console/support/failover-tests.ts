import { join } from 'node:path';
import type { Finding, ReplicaGroup } from '@batonmq/admin';
import { incidentsOf, type Election } from '@batonmq/admin/internals';
import type { LocalCluster } from 'batonmq';
import { E2E_ROOT } from '../../../harness/paths';
import { mqadminJson } from './mqadmin-json';
import type { Scene } from './scene';
import type { Shop } from './shop';
import { OWN_RELEASE, soon } from './tab';

const PICTURE = join(E2E_ROOT, '../docs/images/console-failover.png');

export function failoverTests(scene: Scene<LocalCluster>, shop: () => Shop): void {
  const mqadmin = <T>(command: string) => mqadminJson('-n', scene.cluster.namesrvAddress)<T>(command);
  const replica = (address: string) => scene.tab.card('broker-a').getByRole('listitem').filter({ hasText: address });
  const replicaGroup = async () =>
    (await mqadmin<Record<string, ReplicaGroup>>('getSyncStateSet -b broker-a'))['broker-a'] as ReplicaGroup;

  /** Waits until the page equals mqadmin's view of a group with `inSync` replicas. */
  const showsGroup = (inSync: number) =>
    soon('the replica group', async () => {
      const group = await replicaGroup();
      const ids = group.inSync.map(({ brokerId }) => brokerId).sort();
      expect(ids).toHaveLength(inSync);
      const header = await scene.tab.card('broker-a').locator('header').innerText();
      expect(header).toContain(`Epoch ${group.masterEpoch}\nSyncStateSet: replicas ${ids.join(', ')}\n`);
      expect(await replica(group.masterAddress ?? 'none').innerText()).toMatch(
        new RegExp(`^Replica ${group.masterBrokerId}\\nUp\\n.*\\nMaster\\n`),
      );
    });

  it('shows controllers and replicas as mqadmin does', async () => {
    const { tab } = scene;
    shop().startTraffic();
    await shop().consume('analytics', 'clicks', () => {});
    await tab.page.goto('/topology');
    await showsGroup(3);
    await soon('the controllers', async () => {
      const { leaderId, leaderAddress, term } = await mqadmin<Record<string, unknown>>('getControllerMetaData');
      const rows = await tab.rows('Controllers');
      expect(rows.filter((row) => row[2] === 'Follower')).toHaveLength(2);
      expect(rows).toContainEqual([leaderId, leaderAddress, 'Leader', String(term), OWN_RELEASE, 'Up']);
    });
    expect(await tab.value('Replica lag')).toMatch(/^[\d.]+ (B|KiB)$/);
  });

  it('previews a planned switch, and makes it when confirmed', async () => {
    const { tab } = scene;
    const before = await replicaGroup();
    const successor = before.inSync.find(({ brokerId }) => brokerId !== before.masterBrokerId)?.brokerId;
    await tab.begin('Switch master', { [`Replica ${successor}`]: true });
    await tab.sees(
      `Master: replica ${before.masterBrokerId} → replica ${successor}, in epoch ${before.masterEpoch + 1}`,
    );
    await tab.check('switch');
    expect(await replicaGroup()).toMatchObject({ masterEpoch: before.masterEpoch });
    expect(await tab.confirm()).toBe(`Replica ${successor} is now master of broker-a`);
    expect(await replicaGroup()).toMatchObject({ masterBrokerId: successor, masterEpoch: before.masterEpoch + 1 });
    await showsGroup(3);

    const stale = {
      cluster: 'DefaultCluster',
      brokerName: 'broker-a',
      brokerId: before.masterBrokerId,
      masterEpoch: before.masterEpoch,
    };
    expect((await tab.page.request.post('/api/switchMaster', { data: stale })).status()).toBe(409);
  });

  it('follows a failover without a reload', async () => {
    const { tab, cluster } = scene;
    const master = await cluster.masterNode();
    await cluster.kill(master.name);
    await tab.sees('Down', replica(master.address));
    await showsGroup(2);
    await tab.sees(/^No master for /, tab.card('Latest failovers').getByRole('listitem').filter({ hasText: 'Crash' }));
    if (process.env['BATONMQ_E2E_WRITE'] === '1') {
      await tab.page.locator('.toast p').waitFor({ state: 'hidden' });
      await tab.page.getByRole('heading', { level: 1 }).click();
      await tab.page.screenshot({ path: PICTURE, caret: 'initial' });
    }
    await tab.check('topology');

    await tab.click('All failovers');
    await tab.fill({ 'Replica group': 'broker-a' });
    const { elections } = await mqadmin<{ elections: Election[] }>('electionHistory');
    const incidents = incidentsOf(elections);
    const { formerMasterBrokerId: from } = incidents[0]!.steps[0];
    const [{ masterBrokerId: to, masterEpoch, durationMs }] = elections as [Election];
    const entries = tab.page.locator('.timeline > li');
    await soon('the timeline', async () => expect(await entries.count()).toBe(incidents.length));
    const [lost = '', planned] = await entries.allInnerTexts();
    expect(lost).toMatch(
      new RegExp(`^broker-a: replica ${to} took over from replica ${from}\\nCrash\\n.*\\n.*\\nEpoch ${masterEpoch}\\n`),
    );
    const [, amount, unit] = /No master for ([\d.]+) (m?s)/.exec(lost) ?? [];
    expect(Number(amount)).toBeCloseTo((durationMs as number) / (unit === 's' ? 1000 : 1), 0);
    expect(lost).toMatch(new RegExp(`Replica ${from} Down`));
    expect(lost).toMatch(new RegExp(`Replica ${to} In sync`));
    expect(planned).toMatch(/Planned switch\nNo loss[^]*No master for \d/);
    await tab.check('failovers');

    await tab.click('Overview');
    const findings = (await mqadmin<Finding[]>('doctor')).filter((one) => !('isNotChecked' in one));
    expect(findings[0]?.what).toBe(`replica ${from} of broker-a at ${master.address} is down`);
    await soon('the findings', async () => {
      // The card shows three findings at first, and a cluster on loopback may have no more than that.
      const more = tab.card('Health').getByRole('button', { name: 'Show more' });
      if (await more.isVisible()) await more.click();
      expect(await tab.card('Health').locator('li strong').allInnerTexts()).toEqual(findings.map(({ what }) => what));
    });
    await soon('the totals and charts', async () => {
      expect(await tab.value('Brokers up')).toBe('2 / 3');
      expect(await tab.card('Throughput').innerText()).toMatch(
        /Produced\s*[1-9][\d.]*\s*Committed by consumers\s*\d*\.?[1-9]/,
      );
      expect(await tab.card('Latency').innerText()).toMatch(/Send p99, 1 min\s*\d.*\s*Round trip\s*\d/);
      expect(await tab.card('Consumer lag').innerText()).toMatch(/Lag\s*\d/);
    });
    await tab.check('overview-findings');
    await cluster.restart(master.name);
    await tab.click('Topology');
    await showsGroup(3);
  });

  it('shows a hung broker as such, and serves the other pages meanwhile', async () => {
    const { tab, cluster } = scene;
    const master = await cluster.masterNode();
    await cluster.kill(master.name, 'SIGSTOP');
    try {
      await tab.sees('Not responding', replica(master.address));
      await showsGroup(2);
      await tab.click('Topics');
      await tab.click('orders');
      await soon('the topic', async () => expect(await tab.rows('Queues')).toHaveLength(4));
      await tab.click('billing');
      await soon('the group', async () => expect(await tab.value('Members')).toBe('1'));
    } finally {
      await cluster.kill(master.name, 'SIGCONT');
    }
    await tab.click('Topology');
    await showsGroup(3);
  });
}

export function outageTests(scene: Scene<LocalCluster>): void {
  it('names a replica group that does not respond at all', async () => {
    const { tab, cluster } = scene;
    const brokers = cluster.nodes.filter(({ kind }) => kind === 'broker');
    await tab.click('Topics');
    for (const { name } of brokers) await cluster.kill(name, 'SIGSTOP');
    try {
      await tab.sees('No complete result from broker-a');
      await tab.sees('No working master in broker-a');
      await tab.check('topics-unreachable');
      await tab.page.goto('about:blank');
    } finally {
      for (const { name } of brokers) await cluster.kill(name, 'SIGCONT');
    }
    // The name servers may have dropped the whole group meanwhile.
    expect(tab.takeErrors().filter((error) => !/status of (404|502)/.test(error))).toEqual([]);
  });
}
