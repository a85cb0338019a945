import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Broker, capabilities } from '@batonmq/broker';
import { openS3, tieredKeys, tieredStorage } from '@batonmq/broker-tiered';
import { brokerConfig, readConfig, remotingServerConfig } from '@batonmq/config';
import { Controller, raftConsensus } from '@batonmq/controller';
import { etcdConsensus } from '@batonmq/controller-etcd';
import { CertificateExpiry, LoopDelay, limitMetrics, prometheusName, type Metric } from '@batonmq/metrics';
import { World } from '@batonmq/simulator';

const host = new World({ seed: 1 }).machine('node').boot();
const read = (name: string): string => readFileSync(join(__dirname, '../../../docs', name), 'utf8');

/** The Prometheus names of all exported metrics. */
function exportedNames(): Set<string> {
  const broker = new Map([
    ['brokerName', 'a'],
    ['storePathRootDir', '/nowhere'],
    ['tieredStorageLevel', 'NOT_IN_DISK'],
    ['objectStoreBucket', 'unused'],
  ]);
  const { values } = readConfig([brokerConfig, remotingServerConfig, tieredKeys], broker, 'the spec');
  const keys = {
    controllerDLegerGroup: 'g',
    controllerDLegerPeers: 'n0-127.0.0.1:9877',
    controllerDLegerSelfId: 'n0',
    controllerStorePath: '/nowhere',
  };
  const onEtcd = { ...keys, controllerConsensus: 'etcd', controllerEtcdEndpoints: 'http://etcd:2379' } as const;
  const metrics: Metric[] = [
    ...new Broker(host, values, [...capabilities, tieredStorage(openS3)]).core.metrics,
    ...new Controller(host, keys, raftConsensus(host, keys)).metrics(),
    ...new Controller(host, onEtcd, etcdConsensus(host, onEtcd)).metrics(),
    new LoopDelay(host).metric,
    new CertificateExpiry(host, () => []).metric,
    new CertificateExpiry(host, () => [], 'batonmq_proxy_tls_expiry').metric,
    ...limitMetrics(host.limits),
  ];
  return new Set(metrics.map(prometheusName));
}

/** RocketMQ's Prometheus names from sections 3 to 6, excluding unsupported store types. */
function rocketmqNames(): string[] {
  const page = read('protocol/metrics.md');
  const part = page.slice(page.indexOf('## 3. Broker'), page.indexOf('## 7. Proxy'));
  const rows = part.matchAll(/^\| (\w+) \| ([CHGU]) \| (\w*) ?\|/gm);
  // Section 3.3 and others have the value in the third column: a text of several words is none of Prometheus' suffixes.
  return [...rows].map(([, name, , suffix]) => (suffix ? `${name}_${suffix}` : (name as string)));
}

it("RocketMQ's names are all there, with the same units", () => {
  const names = rocketmqNames();
  expect(names.length).toBeGreaterThan(50);
  const told = exportedNames();
  // Java's thread pools: here a request is handled when it is read, and nothing waits in a queue.
  expect(names.filter((name) => !told.has(name))).toEqual(['rocketmq_processor_watermark']);
});

it.each(['alerts.yml', 'grafana.json'])('%s uses only exported metrics', (file) => {
  const names = exportedNames();
  const asked = read(`operations/monitoring/${file}`).match(/\b(rocketmq|batonmq)_[a-z_]+\b/g) ?? [];
  expect(asked.length).toBeGreaterThan(10);
  const unknown = asked.filter((name) => !names.has(name) && !names.has(name.replace(/_(bucket|sum|count)$/, '')));
  expect(unknown).toEqual([]);
});

it('every alert is explained', () => {
  const page = read('operations/monitoring.md');
  const alerts = [...read('operations/monitoring/alerts.yml').matchAll(/alert: (\w+)/g)].map(
    ([, name]) => name as string,
  );
  expect(alerts.filter((name) => !page.includes(`| ${name} `))).toEqual([]);
});
