import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseProperties } from '@batonmq/config';
import { parse } from 'yaml';
import { CHART, renderAsSubchart, renderChart, validateManifests, type Manifest, type PodSpec } from './support/chart';
import { mustRun } from '../../harness/run-command';
import { interopSuite } from '../../harness/jest/interop-suite';

const OLD_SECRET = { existingSecret: 'old' };
const ZONE = { name: 'ROCKETMQ_ZONE', value: 'a' };
const EVERYTHING = {
  existingSecret: 'credentials',
  tlsSecret: 'certificates',
  commonLabels: { team: 'orders' },
  imagePullSecrets: [{ name: 'registry' }],
  spread: { machines: 'preferred', zones: 'required' },
  podPatch: {
    metadata: { annotations: { owner: 'orders' }, labels: { tier: 'data' } },
    spec: {
      nodeSelector: { pool: 'mq' },
      tolerations: [{ key: 'mq', operator: 'Exists' }],
      affinity: { podAffinity: {} },
      priorityClassName: 'critical',
      containers: [{ name: 'batonmq', env: [ZONE] }],
    },
  },
  brokers: { groups: ['broker-a', 'broker-b'], learners: 1, storage: { className: 'fast' } },
  proxy: {
    podPatch: { spec: { nodeSelector: { pool: 'edge' }, tolerations: null } },
    servicePatch: { spec: { type: 'LoadBalancer' } },
  },
  console: { enabled: true, login: true, args: ['--readOnly'] },
  podMonitor: { enabled: true, labels: { release: 'prometheus' } },
};

const find = (all: readonly Manifest[], kind: string, id: string): Manifest =>
  all.find((one) => one.kind === kind && one.metadata.name === `shop-${id}`)!;
const podsIn = (all: readonly Manifest[]): PodSpec[] =>
  all.flatMap(({ kind, spec }) => (kind === 'Pod' ? (spec as PodSpec) : (spec?.template?.spec ?? [])));
const valuesIn = (file: string): object => parse(readFileSync(join(CHART, file), 'utf8')) as object;
const keysOf = (all: readonly Manifest[], id: string): Record<string, string> =>
  Object.fromEntries(parseProperties(find(all, 'Secret', id).stringData!['server.conf']!));

it('gives HAProxy the same settings on machines, in Compose and in the chart', () => {
  const SECTIONS = /^(?:global|backend)[^]*?default-server.*/gm;
  const settingsOf = (file: string) => readFileSync(join(CHART, file), 'utf8').match(SECTIONS)!.join('\n');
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
      ...(await renderChart(valuesIn('values-trial.yaml'))),
      ...(await renderChart(valuesIn('values-secure.yaml'))),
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

  it('keeps live proxies in the Service while none is ready, also without a balancer', async () => {
    const all = await renderChart({ balancer: { enabled: false } });
    const [proxy] = podsIn([find(all, 'Deployment', 'proxy')]);
    expect(proxy?.containers[0]).toMatchObject({
      startupProbe: { httpGet: { path: '/readyz' } },
      livenessProbe: { httpGet: { path: '/healthz' } },
      readinessProbe: { httpGet: { path: '/healthz' } },
    });
    for (const { containers } of podsIn(all.filter(({ kind }) => kind === 'StatefulSet'))) {
      expect(containers[0]).toMatchObject({ readinessProbe: { httpGet: { path: '/readyz' } } });
    }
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

  it.each([
    [{}, undefined],
    [{ properties: { inSyncReplicas: 2 } }, 'true'],
    [{ brokers: { properties: { haContinueWhenCutOff: true } } }, 'true'],
    [{ brokers: { properties: { inSyncReplicas: null } } }, undefined],
    [{ brokers: { properties: { inSyncReplicas: 2, allAckInSyncStateSet: false } } }, 'false'],
  ])('gives the brokers of %j an allAckInSyncStateSet of %s', async (values, expected) => {
    expect(keysOf(await renderChart(values), 'broker-a')['allAckInSyncStateSet']).toBe(expected);
  });

  it.each([
    [{}, '2'],
    [{ replicas: 5 }, '2'],
    [{ replicas: 2, learners: 1 }, '1'],
    [{ replicas: 1 }, '1'],
    [{ properties: { minInSyncReplicas: 1 } }, '1'],
    [{ properties: { minInSyncReplicas: null } }, '2'],
    [{ replicas: 1, properties: { minInSyncReplicas: null } }, '1'],
  ])('gives the brokers %j a minInSyncReplicas of %s', async (brokers, minInSyncReplicas) => {
    expect(keysOf(await renderChart({ brokers }), 'broker-a')).toMatchObject({ minInSyncReplicas });
  });

  it("applies the common patch before a component's, and spreads each group", async () => {
    const all = await renderChart(EVERYTHING);
    const { nodeSelector, tolerations, priorityClassName } = EVERYTHING.podPatch.spec;
    const labelSelector = { matchLabels: { 'batonmq/part': 'broker-b' } };
    expect(find(all, 'StatefulSet', 'broker-b').spec.template).toMatchObject({
      metadata: EVERYTHING.podPatch.metadata,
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
    expect(proxy.containers[0].env?.filter(({ name }) => name === 'ROCKETMQ_ZONE')).toEqual([ZONE]);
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
    [{ enabled: false }, /condition: batonmq.enabled/],
    [{ global: { storageClass: 'fast' } }, /global.storageClass has no effect/],
    [{ brokers: { storage: { persistent: false, className: 'fast' } } }, /brokers.storage.className has no effect/],
    [{ console: { enabled: true, servicePatch: { spec: { type: 'NodePort' } } } }, /only with console.login/],
    [{ commonLabels: { 'app.kubernetes.io/name': 'other' } }, /the chart sets the label/],
    [{ podPatch: { metadata: { labels: { 'batonmq/part': 'other' } } } }, /the chart sets the label/],
    [{ podPatch: { nodeSelector: {} } }, /nodeSelector/],
    [{ podPatch: { spec: { containers: [{ name: 'broker' }] } } }, /container is named batonmq/],
    [{ podPatch: { spec: { containers: [{ env: [] }] } } }, /needs a name/],
    [{ podPatch: { spec: { affinity: { $patch: 'replace' } } } }, /only to remove a field/],
    [{ podPatch: { spec: { volumes: [{ name: 'store', emptyDir: {} }] } } }, /volume store has no effect/],
    [{ controllers: { servicePatch: { spec: { type: 'NodePort' } } } }, /is headless/],
    [{ proxy: { servicePatch: { spec: { ports: [{ name: 'remoting', port: 9876 }] } } } }, /remotingAccessPort=9876/],
    [{ existingSecret: 'new', controllers: OLD_SECRET, brokers: OLD_SECRET, proxy: OLD_SECRET }, /name their own/],
    [{ image: { tag: 1 } }, /put it in quotes/],
    [{ userId: 0 }, /userId/],
    [{ brokers: { groups: ['proxy'] } }, /proxy is taken/],
    [{ brokers: { groups: ['a', 'a-learner'], learners: 1 } }, /a-learner is taken/],
    [{ properties: { operatorPort: 1 } }, /the chart sets operatorPort/],
    [{ properties: { size: 2 ** 60 } }, /put it in quotes/],
  ])('rejects %j', (values, message) => expect(renderChart(values)).rejects.toThrow(message));

  it('patches every pod and every Service', async () => {
    const patch = { metadata: { labels: { patched: 'yes' } } };
    const podPatch = { spec: { priorityClassName: 'patched' } };
    const both = { podPatch, servicePatch: patch };
    const all = await renderChart({
      controllers: both,
      brokers: { ...both, learners: 1 },
      proxy: both,
      balancer: both,
      console: { ...both, enabled: true, login: true },
      test: { podPatch },
    });
    expect(podsIn(all)).toMatchObject(Array(7).fill(podPatch.spec));
    expect(all.filter(({ kind }) => kind === 'Service')).toMatchObject(Array(7).fill(patch));
  });

  it("adds a sidecar, a volume and a mount, and keeps the chart's own", async () => {
    const mount = { name: 'extra', mountPath: '/extra' };
    const sidecar = { name: 'agent', image: 'agent:1' };
    const spec = {
      containers: [
        sidecar,
        { name: 'batonmq', volumeMounts: [mount], securityContext: { readOnlyRootFilesystem: false } },
      ],
      volumes: [{ name: 'extra', emptyDir: {} }],
    };
    const all = await renderChart({ proxy: { podPatch: { spec } } });
    const securityContext = { readOnlyRootFilesystem: false, capabilities: { drop: ['ALL'] } };
    expect(find(all, 'Deployment', 'proxy').spec.template!.spec).toMatchObject({
      containers: [{ volumeMounts: [{ name: 'conf' }, mount], securityContext }, sidecar],
      volumes: [{ name: 'conf' }, ...spec.volumes],
    });
  });

  it("fixes a node port with the page's example", async () => {
    const page = readFileSync(join(CHART, '../../..', 'docs/deployment/kubernetes.md'), 'utf8');
    const all = await renderChart(parse(/```yaml\n([^]*?)```/.exec(page)![1]!) as object);
    expect(find(all, 'Service', 'proxy').spec).toMatchObject({
      type: 'NodePort',
      externalTrafficPolicy: 'Local',
      ports: [{ port: 8080, nodePort: 30080 }, { port: 8081 }],
    });
  });

  it('is a subchart that can be disabled, or used twice', async () => {
    const instancesWith = async (enabled: boolean) => {
      const all = await renderAsSubchart({
        global: { ofTheParent: 1 },
        batonmq: { enabled },
        events: { enabled: true },
      });
      expect(new Set(all.map(({ kind, metadata }) => `${kind} ${metadata.name}`)).size).toBe(all.length);
      return new Set(all.map(({ metadata }) => metadata.labels['app.kubernetes.io/instance']));
    };
    expect(await instancesWith(true)).toEqual(new Set(['shop-batonmq', 'shop-events']));
    expect(await instancesWith(false)).toEqual(new Set(['shop-events']));
  });

  it('removes a field from the values of a parent chart, where Helm drops null', async () => {
    const all = await renderAsSubchart({
      events: { proxy: { podPatch: { spec: { affinity: { $patch: 'delete' } } } } },
    });
    expect(find(all, 'Deployment', 'events-proxy').spec.template!.spec).not.toHaveProperty('affinity');
  });

  it.each(['team/mq', 'registry.example:5000/team/mq'])('pulls %s from the global registry', async (repository) => {
    const global = { imageRegistry: 'mirror.example', imagePullSecrets: ['mirror'] };
    const pods = podsIn(await renderChart({ global, image: { repository, tag: 20261231 } }));
    const images = new Set(pods.map(({ containers }) => containers[0].image));
    expect(images).toEqual(new Set(['mirror.example/team/mq:20261231', 'mirror.example/haproxy:2.6']));
    for (const pod of pods) expect(pod).toMatchObject({ imagePullSecrets: [{ name: 'mirror' }] });
  });

  it('runs as the given user, or leaves it to the platform', async () => {
    const userId = 1000680000;
    for (const { securityContext } of podsIn(await renderChart({ userId }))) {
      expect(securityContext).toMatchObject({ runAsUser: userId, runAsGroup: userId, fsGroup: userId });
    }
    expect(JSON.stringify(await renderChart({ userId: 'auto' }))).not.toMatch(/"(runAsUser|runAsGroup|fsGroup)"/);
  });

  it.each([
    [{ tlsSecret: 'tls' }, 'enforcing', true],
    [{ properties: { 'tls.server.mode': 'enforcing' } }, 'enforcing', true],
    [{ tlsSecret: 'tls', properties: { 'tls.server.mode': 'permissive', 'tls.enable': false } }, 'permissive', false],
  ])('connects the console as the servers do with %j', async (values, mode, usesTls) => {
    const all = await renderChart({ ...values, console: { enabled: true } });
    expect(keysOf(all, 'controller')).toMatchObject({ 'tls.server.mode': mode });
    const [{ command }] = find(all, 'Deployment', 'console').spec.template!.spec.containers;
    expect(command.includes('--tlsConfig')).toBe(usesTls);
  });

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

  it('gives the balancer the unready proxies too, and restarts a balancer that hangs', async () => {
    const all = await renderChart({});
    expect(find(all, 'Service', 'proxies').spec).toMatchObject({ publishNotReadyAddresses: true });
    expect(find(all, 'Service', 'any-proxy').spec).toMatchObject({ publishNotReadyAddresses: true });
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

  it('serves the login of the console over HTTPS with the secure values', async () => {
    const secure = parse(readFileSync(join(CHART, 'values-secure.yaml'), 'utf8')) as { console: object };
    const all = await renderChart({ ...secure, console: { ...secure.console, enabled: true } });
    const { containers, volumes } = find(all, 'Deployment', 'console').spec.template!.spec;
    expect(containers[0].command.join(' ')).toContain(
      '--httpsCert /etc/rocketmq/tls.crt --httpsKey /etc/rocketmq/tls.key',
    );
    expect(containers[0]).toMatchObject({
      readinessProbe: { httpGet: { scheme: 'HTTPS', port: 'console' } },
      volumeMounts: expect.arrayContaining([{ name: 'rocketmq', mountPath: '/etc/rocketmq', readOnly: true }]),
    });
    expect(volumes).toContainEqual({ name: 'rocketmq', secret: { secretName: 'batonmq-tls' } });
  });

  it('admits trusted peers to the controllers and to replication', async () => {
    const trusted = [{ ipBlock: { cidr: '10.9.0.0/16' } }];
    const all = await renderChart({ networkPolicy: { clients: [], monitoring: [], trusted } });
    const ports: unknown = expect.arrayContaining([{ port: 9877 }, { port: 10912 }]);
    expect(find(all, 'NetworkPolicy', 'ingress').spec).toMatchObject({ ingress: [{}, { from: trusted, ports }] });
  });

  it('writes each key once if the existing Secret overrides it', async () => {
    const properties = { fileReservedTime: 1, deleteWhen: '05', aclEnable: true, brokerPermission: 4 };
    const all = await renderChart({ existingSecret: 'own', brokers: { properties } });
    const root = mkdtempSync(join(tmpdir(), 'chart-'));
    try {
      for (const name of ['conf', 'conf-secret']) mkdirSync(join(root, name));
      writeFileSync(join(root, 'conf/server.conf'), find(all, 'Secret', 'broker-a').stringData!['server.conf']!);
      writeFileSync(join(root, 'conf-secret/a.conf'), '#deleteWhen=06\nbrokerPermissionX=2\nfileReservedTime=5');
      writeFileSync(join(root, 'conf-secret/b.conf'), '\uFEFFaclEnable : false\r\n');
      const [script = ''] =
        /set -e;.*?(?=; exec )/.exec(
          podsIn([find(all, 'StatefulSet', 'broker-a')])[0]!.containers[0]!.command!.join(' '),
        ) ?? [];
      const inRoot = script.replace(/\/dev\/shm\/conf|(?<=[ <])\/conf/g, (path) => root + path);
      await mustRun('sh', ['-c', `${inRoot}; chmod -R u+w ${root}`], { limitMs: 30_000 });

      const merged = readFileSync(join(root, 'dev/shm/conf/server.conf'), 'utf8');
      expect(merged.match(/fileReservedTime|aclEnable/g)).toHaveLength(2);
      expect(Object.fromEntries(parseProperties(merged))).toMatchObject({
        ...keysOf(all, 'broker-a'),
        fileReservedTime: '5',
        aclEnable: 'false',
      });
    } finally {
      rmSync(root, { recursive: true });
    }
  });

  it('admits no client if the list of clients is empty', async () => {
    const all = await renderChart({ networkPolicy: { clients: [], monitoring: [] } });
    const own = { podSelector: { matchLabels: { 'app.kubernetes.io/instance': 'shop' } } };
    expect(find(all, 'NetworkPolicy', 'ingress').spec).toMatchObject({ ingress: [{ from: [own] }] });
  });
});
