import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseProperties } from '@batonmq/config';
import { CHART, renderChart, validateManifests, type Manifest } from '../harness/chart';
import { mustRun } from '../harness/run-command';
import { interopSuite } from '../support/interop-suite';

const EVERYTHING = {
  existingSecret: 'credentials',
  tlsSecret: 'certificates',
  commonLabels: { team: 'orders' },
  imagePullSecrets: [{ name: 'registry' }],
  spread: { machines: 'preferred', zones: 'required' },
  nodeSelector: { pool: 'mq' },
  tolerations: [{ key: 'mq', operator: 'Exists' }],
  affinity: { podAffinity: {} },
  priorityClassName: 'critical',
  podAnnotations: { owner: 'orders' },
  podLabels: { tier: 'data' },
  env: [{ name: 'ROCKETMQ_ZONE', value: 'a' }],
  brokers: { groups: ['broker-a', 'broker-b'], learners: 1, storage: { className: 'fast' } },
  proxy: { nodeSelector: { pool: 'edge' }, tolerations: [], service: { type: 'LoadBalancer' } },
  console: { enabled: true, login: true, args: ['--readOnly'] },
  podMonitor: { enabled: true, labels: { release: 'prometheus' } },
};

const find = (all: readonly Manifest[], kind: string, id: string): Manifest =>
  all.find((one) => one.kind === kind && one.metadata.name === `shop-${id}`)!;
const keysOf = (all: readonly Manifest[], id: string): object =>
  Object.fromEntries(parseProperties(find(all, 'Secret', id).stringData!['server.conf']!));

it('gives HAProxy the same settings on machines, in Compose and in the chart', () => {
  const settingsOf = (file: string) => /^global[^]*default-server.*/m.exec(readFileSync(join(CHART, file), 'utf8'))![0];
  expect(settingsOf('files/haproxy.cfg')).toBe(settingsOf('../../haproxy/haproxy.cfg'));
  expect(settingsOf('../../compose/conf/haproxy.cfg')).toBe(settingsOf('../../haproxy/haproxy.cfg'));
});

interopSuite('the Helm chart', ['helm', 'python'], () => {
  it('renders valid objects with the standard labels', async () => {
    await mustRun('helm', ['lint', '--strict', CHART], { limitMs: 30_000 });
    const all = await renderChart(EVERYTHING);
    await validateManifests([
      ...all,
      ...(await renderChart({})),
      ...(await renderChart({ balancer: { enabled: false } })),
    ]);
    const standard = ['name', 'instance', 'component', 'version', 'managed-by'].map(
      (name) => `app.kubernetes.io/${name}`,
    );
    for (const { metadata } of all) {
      expect(Object.keys(metadata.labels)).toEqual(expect.arrayContaining([...standard, 'helm.sh/chart', 'team']));
    }
    expect(new Set(all.map(({ kind, metadata }) => `${kind} ${metadata.name}`)).size).toBe(all.length);
    expect(find(all, 'PodMonitor', 'metrics').metadata.labels['release']).toBe('prometheus');
  });

  it('passes values on unchanged', async () => {
    const properties = {
      size: 8388608,
      huge: 2 ** 53 - 1,
      ratio: 0.00001,
      text: 'C:\\new "a": #b\nc=d',
      word: 'on',
      name: '订单',
    };
    const all = await renderChart({ brokers: { properties } }, 'shop', '--set', 'properties.given=1073741824');
    const expected = Object.entries({ ...properties, given: 2 ** 30 }).map(([key, value]) => [key, String(value)]);
    expect(keysOf(all, 'broker-a')).toMatchObject(Object.fromEntries(expected) as object);
  });

  it("lets a component's false, 0 and empty text override the common value", async () => {
    const all = await renderChart({
      properties: { flag: true, count: 5, text: 'x' },
      brokers: { properties: { flag: false, count: 0, text: '', allAckInSyncStateSet: false } },
      proxy: { properties: { remotingAccessAddr: 'mq.example.com' } },
    });
    expect(keysOf(all, 'broker-a')).toMatchObject({
      flag: 'false',
      count: '0',
      text: '',
      allAckInSyncStateSet: 'false',
    });
    expect(keysOf(all, 'proxy')).toMatchObject({ flag: 'true', count: '5', remotingAccessAddr: 'mq.example.com' });
  });

  it('applies the scheduling values, and spreads each group', async () => {
    const all = await renderChart(EVERYTHING);
    const { nodeSelector, tolerations, priorityClassName, podLabels, podAnnotations } = EVERYTHING;
    const labelSelector = { matchLabels: { 'batonmq/part': 'broker-b' } };
    expect(find(all, 'StatefulSet', 'broker-b').spec.template).toMatchObject({
      metadata: { labels: podLabels, annotations: podAnnotations },
      spec: {
        nodeSelector,
        tolerations,
        priorityClassName,
        topologySpreadConstraints: [{ whenUnsatisfiable: 'DoNotSchedule', labelSelector }],
        affinity: {
          podAffinity: {},
          podAntiAffinity: {
            preferredDuringSchedulingIgnoredDuringExecution: [{ podAffinityTerm: { labelSelector } }],
          },
        },
      },
    });
    const proxy = find(all, 'Deployment', 'proxy').spec.template!.spec;
    expect(proxy).toMatchObject({ nodeSelector: { pool: 'edge' } });
    expect(proxy).not.toHaveProperty('tolerations');
    expect(proxy.containers[0].env.filter(({ name }) => name === 'ROCKETMQ_ZONE')).toEqual(EVERYTHING.env);
    expect(find(all, 'DaemonSet', 'balancer').spec.template!.spec).not.toHaveProperty('nodeSelector');
  });

  it.each([
    [{ proxy: { properties: { maxMessageSize: 1 } } }, ['proxy']],
    [{ brokers: { properties: { maxMessageSize: 1 } } }, ['broker-a']],
    [{ controllers: { properties: { enableAdoptBrokers: true } } }, ['controller']],
    [{ properties: { metricsLabel: 'a:b' } }, ['broker-a', 'controller', 'proxy']],
    [{ brokers: { groups: ['broker-a', 'broker-b'], replicas: 4, learners: 1 }, proxy: { replicas: 3 } }, []],
    [{ commonLabels: { team: 'orders' }, console: { enabled: true }, podMonitor: { enabled: true } }, []],
  ])('restarts only what %j affects', async (values, ids) => {
    const before = await renderChart({});
    const after = await renderChart(values);
    const restarted = before.filter(({ kind, metadata, spec }) => {
      const next = after.find((one) => one.kind === kind && one.metadata.name === metadata.name);
      return JSON.stringify(spec?.template) !== JSON.stringify(next?.spec?.template);
    });
    expect(restarted.map(({ metadata }) => metadata.name.slice('shop-'.length)).sort()).toEqual(ids);
  });

  it.each([
    [{ broker: { replicas: 5 } }, /broker/],
    [{ brokers: { replica: 5 } }, /replica/],
    [{ brokers: { replicas: 0 } }, /replicas/],
    [{ brokers: { tolerations: 'all' } }, /tolerations/],
    [{ brokers: { groups: ['proxy'] } }, /proxy is taken/],
    [{ brokers: { groups: ['a', 'a-learner'], learners: 1 } }, /a-learner is taken/],
    [{ properties: { operatorPort: 1 } }, /the chart sets operatorPort/],
    [{ properties: { size: 2 ** 60 } }, /put it in quotes/],
  ])('rejects %j', (values, message) => expect(renderChart(values)).rejects.toThrow(message));

  it('never shortens names, which would merge groups', async () => {
    const release = 'production-eu-central-1-order-events-batonmq';
    await expect(renderChart({}, release)).rejects.toThrow('set fullnameOverride');
    expect(find(await renderChart({ fullnameOverride: 'shop' }, release), 'StatefulSet', 'broker-a')).toBeDefined();
  });

  it('gives proxies the same times on machines, in Compose and in the chart', async () => {
    const keysIn = (file: string) => [...parseProperties(readFileSync(join(CHART, '../..', file), 'utf8'))];
    const times = Object.fromEntries(keysIn('conf/zones/proxy.conf').filter(([key]) => /Milli?s$/.test(key)));
    expect(Object.keys(times)).toHaveLength(4);
    expect(Object.fromEntries(keysIn('compose/conf/proxy.conf'))).toMatchObject(times);
    expect(keysOf(await renderChart({}), 'proxy')).toMatchObject(times);
  });

  it('balances over ready proxies only, and restarts a balancer that hangs', async () => {
    const all = await renderChart({});
    expect(find(all, 'Service', 'proxies').spec).toMatchObject({ publishNotReadyAddresses: false });
    expect(find(all, 'Service', 'broker-a').spec).toMatchObject({ publishNotReadyAddresses: true });
    expect(find(all, 'DaemonSet', 'balancer').spec.template!.spec.containers[0]).toMatchObject({
      livenessProbe: { httpGet: { port: 'health' } },
      lifecycle: { preStop: {} },
    });
  });

  it('keeps a digest out of the version label', async () => {
    const all = await renderChart({ image: { tag: `1.2.3@sha256:${'a'.repeat(64)}` } });
    expect(find(all, 'StatefulSet', 'broker-a').metadata.labels['app.kubernetes.io/version']).toBe('1.2.3');
  });

  it('serves the console under the names of its Service', async () => {
    const all = await renderChart({ console: { enabled: true, login: true } });
    expect(find(all, 'Deployment', 'console').spec.template!.spec.containers[0].command.slice(-2)).toEqual([
      '--allowedHosts',
      'shop-console,shop-console.queues,shop-console.queues.svc,shop-console.queues.svc.cluster.local',
    ]);
  });

  it('admits trusted peers to the controllers and to replication', async () => {
    const trusted = [{ ipBlock: { cidr: '10.9.0.0/16' } }];
    const all = await renderChart({ networkPolicy: { clients: [], monitoring: [], trusted } });
    const ports: unknown = expect.arrayContaining([{ port: 9877 }, { port: 10912 }]);
    expect(find(all, 'NetworkPolicy', 'ingress').spec).toMatchObject({ ingress: [{}, { from: trusted, ports }] });
  });

  it('admits no client if the list of clients is empty', async () => {
    const all = await renderChart({ networkPolicy: { clients: [], monitoring: [] } });
    const own = { podSelector: { matchLabels: { 'app.kubernetes.io/instance': 'shop' } } };
    expect(find(all, 'NetworkPolicy', 'ingress').spec).toMatchObject({ ingress: [{ from: [own] }] });
  });
});
