// Runs docs/deployment/kubernetes.md on a cluster of its own. Each test also runs alone: select it with `-t`.
import { createCertificate } from '../../harness/certificates';
import { KubernetesCluster } from '../../harness/kubernetes/cluster';
import { ADMIN_PASSWORD, blocksOf, Release } from './support/kubernetes/release';
import { Traffic } from './support/kubernetes/traffic';
import { reportMeasurements } from '../../harness/measurements';
import { removeTemporaryDirectory, temporaryDirectory } from '../../harness/paths';
import { interopSuite } from '../../harness/jest/interop-suite';

/** With the default requests, two groups do not fit on nodes with two cores. */
const SMALL_BROKERS = 'brokers.resources.requests.cpu=500m';
const WORKERS = "nodes -l '!node-role.kubernetes.io/control-plane'";
const PROXIES = 'batonmq/part=proxy';

/** Ends when the DNS has just cached the proxies' addresses for 30 s, which is the worst moment to replace them. */
const UNTIL_DNS_IS_CACHED = `setInterval(async () => {
  const [{ ttl }] = await dns.promises.resolve4("shop-proxies.default.svc.cluster.local", { ttl: true });
  if (ttl >= 28) process.exit(0);
}, 200)`;

const untilListening = (port: number): string =>
  `timeout 120 bash -c 'until grep -q "0100007F:$(printf %04X ${port}) 0*:0* 0A" /proc/net/tcp; do sleep 0.2; done'`;

interopSuite('Kubernetes', ['kubernetes', 'helm', 'jdk', 'maven'], () => {
  let cluster: KubernetesCluster;
  let directory: string;
  let release: Release;
  let clients: Traffic[] = [];

  beforeAll(async () => {
    directory = await temporaryDirectory('kubernetes');
    cluster = await KubernetesCluster.create();
  });
  afterAll(async () => {
    await cluster?.delete();
    await removeTemporaryDirectory(directory);
  });

  async function startClients(...javaFlags: string[]): Promise<void> {
    for (const protocol of ['remoting', 'grpc'] as const) {
      const client = new Traffic(release, protocol);
      await client.start(directory, javaFlags);
      clients.push(client);
    }
  }

  async function failedSends(): Promise<string[]> {
    const failures = (await Promise.all(clients.map((client) => client.takeFailures()))).flat();
    const test = expect.getState().currentTestName;
    reportMeasurements('kubernetes', { test, at: new Date(), failedSends: failures.length, first: failures[0] });
    return failures;
  }

  async function expectNoDisruption(): Promise<void> {
    await release.untilSettled();
    expect(await failedSends()).toEqual([]);
    expect(new Set(await release.list('pods', '.status.containerStatuses[*].restartCount'))).toEqual(new Set(['0']));
    // A proxy's hook only sleeps, and one test cuts it short.
    const failedHooks = await release.list('events --field-selector reason=FailedPreStopHook', '.involvedObject.name');
    expect(failedHooks.filter((pod) => !pod.startsWith('shop-proxy'))).toEqual([]);
  }

  async function checkLossesAndUninstall(): Promise<void> {
    try {
      const acknowledged = await Promise.all(clients.map((client) => client.finish()));
      reportMeasurements('kubernetes', { namespace: release.namespace, acknowledged });
    } finally {
      clients = [];
      await release.close();
    }
  }

  /** Runs the commands with a private copy of /etc/hosts, and then uses both protocols through the forwarded port. */
  async function expectLaptopToWork(commands: string): Promise<void> {
    const output = await release.shell(`
      mqadmin updateTopic -c DefaultCluster -t first
      cp /etc/hosts '${directory}/hosts'
      mount --bind '${directory}/hosts' /etc/hosts
      sudo() { "$@"; }
      ${commands}
      ${untilListening(8080)}
      node packages/mqadmin/dist/cli.js sendMessage -n 127.0.0.1:8080 -t first -p hello-by-remoting
      node e2e/programs/node/grpc-send.mjs endpoint=127.0.0.1:8080 topic=first
      node packages/mqadmin/dist/cli.js consumeMessage -n 127.0.0.1:8080 -t first`);
    expect(output).toContain('hello-by-remoting');
    expect(output).toContain('hello-by-grpc');
  }

  /** The parts of the release in which `change` replaces a pod. */
  async function partsRestartedBy(change: () => Promise<unknown>): Promise<string[]> {
    const columns = 'custom-columns=:.metadata.labels.batonmq/part,:.metadata.uid';
    const pods = () => release.shell(`kubectl get pods --no-headers -o ${columns} | tr -s ' '`);
    const before = await pods();
    await change();
    await release.untilRolledOut();
    const after = await pods();
    const replaced = before.split('\n').filter((pod) => !after.includes(pod));
    return [...new Set(replaced.map((pod) => pod.split(' ')[0]!))];
  }

  const drain = (node: string, flags = ''): Promise<string> =>
    release.shell(`kubectl drain ${node} --ignore-daemonsets --timeout 10m ${flags}; kubectl uncordon ${node}`);

  const sendAsStranger = (environment = ''): Promise<string> =>
    release.shell(`kubectl exec shop-controller-0 -- env ${environment} \
      mqadmin sendMessage -n shop-proxy:8080 -t ${clients[0]!.topic} -p stranger`);

  describe('a release under traffic', () => {
    beforeAll(async () => {
      release = await Release.open(cluster, 'default');
      expect(await release.follow('Install', SMALL_BROKERS)).toMatch(/broker-a: sent a message through shop-proxy/);
      await startClients();
    });
    afterEach(expectNoDisruption);
    afterAll(checkLossesAndUninstall);

    it('serves a laptop through a forwarded port', () =>
      expectLaptopToWork(blocksOf('Connect from your machine').join('')));

    it("deletes the master's pod", async () => {
      const { masterAddress = '' } = await release.group('broker-a');
      await release.shell(`kubectl delete pods --field-selector status.podIP=${masterAddress.split(':')[0]}`);
      expect((await release.group('broker-a')).masterAddress).not.toBe(masterAddress);
    });

    it('drains each node in turn', async () => {
      for (const node of await release.list(WORKERS, '.metadata.name')) await drain(node);
    });

    it("drains the proxies' nodes as fast as their disruption budget allows", async () => {
      const nodes = await release.list(`pods -l ${PROXIES}`, '.spec.nodeName');
      await release.shell(`timeout 240 kubectl exec shop-controller-0 -- node -e '${UNTIL_DNS_IS_CACHED}'`);
      // The selector stands for nodes without a broker.
      await Promise.all(nodes.map((node) => drain(node, `--pod-selector ${PROXIES}`)));
    });

    it('upgrades a key of the brokers, and restarts nothing else', async () => {
      expect(await partsRestartedBy(() => release.follow('Updates'))).toEqual(['broker-a']);
      const keys = await release.shell('mqadmin getBrokerConfig -c DefaultCluster');
      expect(keys.match(/fileReservedTime += +96/g)).toHaveLength(3);
    });

    it('scales from three replicas to one and back', async () => {
      await release.shell('upgrade --set proxy.replicas=3');
      await release.elect(1);
      await release.shell('upgrade --set proxy.replicas=1');
      await release.follow('Remove replicas');
      expect((await release.group('broker-a')).inSync).toHaveLength(1);
      await release.shell('upgrade --set brokers.replicas=3,proxy.replicas=2');
      expect((await release.group('broker-a')).inSync).toHaveLength(3);
    });

    it("deletes the master's volume", async () => {
      await release.elect(0);
      const before = await release.list('pvc', '.spec.volumeName');
      await release.follow('Replace a volume');
      expect(await release.list('pvc', '.spec.volumeName')).not.toEqual(before);
      // The check for losses then reads a log that was copied.
      await release.untilSettled();
      await release.elect(0);
    });

    it('adds a group', async () => {
      expect(await partsRestartedBy(() => release.follow('Add a group'))).toEqual([]);
      for (const client of clients) await client.createTopic();
      expect(await release.shell('helm test shop --logs')).toContain('broker-b: sent a message');
    });

    it('grows the volumes', async () => {
      expect(await partsRestartedBy(() => release.follow('Grow the volumes'))).toEqual([]);
      const sizes = await release.list('pvc -l batonmq/part=broker-a', '.spec.resources.requests.storage');
      expect(sizes).toEqual(['200Gi', '200Gi', '200Gi']);
    });

    it('enables access control, and fails sends only in the documented window', async () => {
      const [users, credentials, window, rest] = blocksOf('Enable access control on a running release');
      await release.follow('Create the credentials');
      await release.shell(`${users}${credentials}`);
      await expectNoDisruption();
      await release.shell(window!);
      await failedSends();
      expect(await partsRestartedBy(() => release.shell(rest!))).toEqual(['controller']);
      await expect(sendAsStranger()).rejects.toThrow(/NO_PERMISSION|not signed|username/);
    });
  });

  describe('a secure release', () => {
    beforeAll(async () => {
      release = await Release.open(cluster, 'secure');
      createCertificate(directory, 'ca');
      createCertificate(directory, 'tls', 'ca', 'DNS:shop-proxy.secure.svc,IP:127.0.0.1');
      await release.shell(`
        cd '${directory}'
        kubectl create secret generic batonmq-tls --type kubernetes.io/tls --from-file tls.crt,tls.key,ca.crt`);
      await release.follow('Create the credentials');
      const values = `${SMALL_BROKERS},console.enabled=true,userId=1000680000`;
      await release.follow('Install with TLS and access control', values);
      await startClients('-Dtls.enable=true');
    });
    afterEach(expectNoDisruption);
    afterAll(checkLossesAndUninstall);

    it('rejects unsigned requests and plaintext', async () => {
      const admin = `MQADMIN_ACCESS_KEY=admin MQADMIN_SECRET_KEY=${ADMIN_PASSWORD}`;
      expect(await sendAsStranger(admin)).toContain('SEND_OK');
      await expect(sendAsStranger()).rejects.toThrow(/NO_PERMISSION|not signed|username/);
      await expect(sendAsStranger(`-u MQADMIN_TLS_CONFIG ${admin}`)).rejects.toThrow(
        'none of shop-proxy:8080 responds',
      );
    });

    it('lets the administrator log in to the console', async () => {
      const body = JSON.stringify({ username: 'admin', password: ADMIN_PASSWORD });
      const request = JSON.stringify({ method: 'POST', headers: { 'content-type': 'application/json' }, body });
      const output = await release.shell(`
        kubectl port-forward deployment/shop-console 8088 &
        ${untilListening(8088)}
        NODE_EXTRA_CA_CERTS='${directory}/ca.crt' \\
          node -e 'fetch("https://127.0.0.1:8088/api/login", ${request}).then((one) => one.text()).then(console.log)'`);
      expect(output).toContain('"user":"admin"');
    });

    it('has no pod that a plain drain refuses', async () => {
      const nodes = await release.list(WORKERS, '.metadata.name');
      await release.shell(`kubectl drain ${nodes.join(' ')} --ignore-daemonsets --dry-run=client`);
    });

    it('restarts all workloads in one upgrade', async () => {
      const patch = 'podPatch.metadata.labels.team=orders';
      const parts = await partsRestartedBy(() => release.shell(`upgrade --set ${patch},balancer.${patch}`));
      expect(parts).toEqual(['balancer', 'broker-a', 'console', 'controller', 'proxy']);
    });

    it('reaches new proxies that the DNS does not name, after all others were killed', async () => {
      const select = (part: string) =>
        release.shell(`kubectl patch service shop-proxies --patch '{"spec":{"selector":{"batonmq/part":"${part}"}}}'`);
      await select('nothing');
      await release.shell(`kubectl delete pods -l ${PROXIES} --now`);
      // Sends may fail while no proxy runs, but this waits until they succeed again.
      await failedSends();
      await select('proxy');
    });
  });

  describe('a trial on one node', () => {
    let notes: string;

    beforeAll(async () => {
      release = await Release.open(cluster, 'trial');
      const [, ...others] = await release.list(WORKERS, '.metadata.name');
      await release.shell(`kubectl cordon ${others.join(' ')}`);
      notes = await release.follow('Try it on one node');
    });

    it('needs no volume, and works with the commands of its notes', async () => {
      expect(await release.list('pvc', '.metadata.name')).toEqual([]);
      const commands = new Set(notes.match(/^ {2}(helm|kubectl|echo) .*/gm));
      expect(commands.size).toBe(3);
      await expectLaptopToWork([...commands].join('\n'));
    });

    it.each(['broker-a', 'controller'])('works again after the pod of %s is replaced', async (part) => {
      await release.shell(`
        kubectl delete pod shop-${part}-0
        kubectl rollout status --timeout 5m statefulset/shop-${part}
        helm test shop --logs`);
    });

    it('fails `helm test` if it cannot send', async () => {
      await release.shell('kubectl delete service shop-proxy');
      await expect(release.shell('helm test shop --logs')).rejects.toThrow(/mqadmin sendMessage/);
    });
  });
});
