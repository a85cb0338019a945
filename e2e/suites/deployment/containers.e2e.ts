import { chownSync, mkdirSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import type { ReplicaGroup } from '@batonmq/admin';
import { Producer } from '@batonmq/client';
import { renderChart, type Manifest } from './support/chart';
import { readCompose } from './support/compose-file';
import { buildImage, type ContainerImage } from './support/container-image';
import { ContainerHost, type ContainerSpec } from './support/containers';
import { eventually } from '../../harness/deadline';
import { E2E_ROOT, removeTemporaryDirectory, temporaryDirectory } from '../../harness/paths';
import { podsOf, type Pod } from './support/pods';
import { mustRun } from '../../harness/run-command';
import { shellSectionsOf } from '../../harness/shell-sections';
import { interopSuite } from '../../harness/jest/interop-suite';

const PAGE = shellSectionsOf('docs/deployment/docker.md');
const READY = "fetch('http://127.0.0.1:9870/readyz').then(({ ok }) => process.exit(ok ? 0 : 1))";

/** Sends continuously while `task` runs. @returns the number of acknowledged sends */
async function sendWhile(nameServers: string, task: () => Promise<void>): Promise<number> {
  const producer = new Producer({ nameServers });
  let count = 0;
  let isDone = false;
  const end = task().finally(() => {
    isDone = true;
  });
  try {
    while (!isDone) {
      await producer.send({ topic: 'orders', body: `order ${count}` });
      count += 1;
    }
    await end;
  } finally {
    await producer.stop();
  }
  return count;
}

interopSuite('containers', ['buildah', 'helm', 'haproxy'], () => {
  let image: ContainerImage;
  let directory: string;
  let host: ContainerHost;

  beforeAll(async () => {
    image = await buildImage();
  });
  beforeEach(async () => {
    directory = await temporaryDirectory('containers');
    host = new ContainerHost(image, directory);
    await host.open();
  });
  afterEach(async () => {
    await host.close();
    await removeTemporaryDirectory(directory);
  });

  /** Volumes belong to the user of the image, as engines do it. */
  const own = (volumes: string): void => {
    for (const name of readdirSync(volumes)) chownSync(join(volumes, name), 3000, 3000);
  };
  /** Runs inside a container, because the controllers' host names resolve only there. */
  const masterOf = (inside: string, brokers: readonly string[]): Promise<string> =>
    eventually(60_000, 'a master with two replicas in sync', async () => {
      const request = [
        'mqadmin',
        'getSyncStateSet',
        '-b',
        'broker-a',
        '-n',
        `${host.addressOf(inside)}:9876`,
        '--json',
      ];
      const { stdout } = await host.exec(inside, request);
      const { 'broker-a': group } = JSON.parse(stdout) as Record<string, ReplicaGroup>;
      const master = brokers.find((name) => group?.masterAddress === `${host.addressOf(name)}:10911`);
      return group?.inSync.length === 3 ? master : undefined;
    });

  /** A container as `docker run` makes it, with a new volume for the store. */
  function container(name: string, command: string, more: Partial<ContainerSpec> = {}): ContainerSpec {
    const volume = join(directory, `${name}-store`);
    mkdirSync(volume);
    chownSync(volume, 3000, 3000);
    const mounts = [{ from: volume, to: '/home/rocketmq/store', writable: true }];
    return { name, hosts: [], command: command.match(/\S+/g) ?? [], mounts, ...more };
  }

  async function shell(name: string, script: string): Promise<string> {
    const { code, stdout, stderr } = await host.exec(name, ['sh', '-ec', script]);
    if (code !== 0) throw new Error(`exit code ${code} in ${name}:\n${script}\n${stdout}${stderr}`);
    return stdout + stderr;
  }

  it('have the user rocketmq, which owns its home and conf, but not the programs', async () => {
    const script = `
      id; stat -c %U:%G ~rocketmq ../conf
      touch ~/ns.log ../conf/new.conf; echo >>../conf/broker.conf; echo >>../conf/tools.yml
      chown rocketmq:rocketmq ~/store
      find $ROCKETMQ_HOME -path $ROCKETMQ_HOME/conf -prune -o ! -type l -writable -print`;
    const spec = container('shell', '', { command: ['sh', '-ec', script], hasWritableRoot: true });
    expect(await host.run(spec)).toEqual({
      code: 0,
      output: 'uid=3000(rocketmq) gid=3000(rocketmq) groups=3000(rocketmq)\nrocketmq:rocketmq\nrocketmq:rocketmq\n',
    });
  });

  it.each([
    ['writable', true],
    ['read-only', false],
  ])("accept the commands of RocketMQ's image with a %s root", async (_root, hasWritableRoot) => {
    const peers = '--property controllerDLegerGroup=g --property controllerDLegerPeers=n0-controller:9877';
    const store = hasWritableRoot ? '' : '--property controllerStorePath=/home/rocketmq/store';
    const controlled = '--property enableControllerMode=true --property controllerAddr=controller:9877';
    const nameServer = container('nameserver', 'nameserver', { hasWritableRoot });
    const servers = [
      nameServer,
      container('controller', `controller ${peers} --property controllerDLegerSelfId=n0 ${store}`),
      container('broker', `broker -n nameserver:9876 -c ../conf/broker.conf ${controlled}`),
    ];
    for (const server of servers) await host.start({ ...server, hasWritableRoot });
    for (const { name } of servers) await host.prints(name, 'boot success');

    const mqadmin = (line: string) => shell('broker', `sh mqadmin ${line} -n nameserver:9876`);
    await eventually(15_000, 'a master', async () => /broker-a +0 /.test(await mqadmin('clusterList')), 1000);
    await mqadmin('updateTopic -c DefaultCluster -t Steps -o true -a +message.type=FIFO');
    expect(await mqadmin('sendMessage -t Steps -p first')).toContain('SEND_OK');
    const update = await mqadmin('updateBrokerConfig -b broker:10911 -k fileReservedTime -v 5');
    expect(update.includes('a restart undoes this change')).toBe(!hasWritableRoot);

    // The order list is on the volume, so a new container has it.
    await host.stop('nameserver');
    await host.start({ ...nameServer, command: ['sh', 'mqnamesrv'] });
    const orderList = () => mqadmin('updateOrderConf -m get -t Steps');
    expect(await eventually(15_000, 'the order list', orderList, 1000)).toContain('broker-a:8');
  });

  it('take the server from NODE_ROLE, and write log files on request', async () => {
    const env = ['NODE_ROLE=nameserver', 'BATONMQ_LOG_OUTPUT=file'];
    await host.start(container('role', '', { env, hasWritableRoot: true }));
    const check = 'case $(cat ~/logs/rocketmqlogs/namesrv.log) in *"boot success"*) ;; *) exit 1 ;; esac';
    await eventually(15_000, 'the log file', () => shell('role', check), 500);

    expect(await host.run(container('help', ''))).toEqual({ code: 0, output: expect.stringContaining('updateTopic') });
    const mistyped = await host.run(container('mistyped', '', { env: ['NODE_ROLE=namesrv'] }));
    expect(mistyped).toEqual({ code: 2, output: expect.stringContaining("found 'namesrv'") });
  });

  /** Follows the page's `docker compose` commands. @returns the output of the one that runs a new container */
  async function followStoreCommands(services: readonly ContainerSpec[]): Promise<string> {
    let output = '';
    for (const line of PAGE.get('Commands for a stopped store')!.trim().split('\n')) {
      const [, verb, name, command = ''] = /^docker compose -f \S+ (stop|start|run)(?: --\S+)* (\S+) ?(.*)/.exec(line)!;
      const service = services.find((one) => one.name === name)!;
      if (verb === 'stop') await host.stop(service.name);
      if (verb === 'start') await host.start(service);
      if (verb !== 'run') continue;
      const result = await host.run({ ...service, name: `${name}-run`, command: command.split(' ') });
      expect(result).toMatchObject({ code: 0 });
      output += result.output;
    }
    return output;
  }

  it('of the compose file run unprivileged and fail over', async () => {
    const volumes = join(directory, 'volumes');
    const services = readCompose(join(E2E_ROOT, '../deploy/compose/compose.yaml'), volumes);
    own(volumes);
    await host.start(services.find(({ name }) => name === 'balancer')!);
    const servers = services.filter(({ name }) => name !== 'balancer');
    const startWith = async (some: typeof servers, address?: string): Promise<void> => {
      const expand = (word: string) => word.replace(/\$\{BATONMQ_ADDRESS:-(.*)\}/, address ?? '$1');
      for (const service of some) await host.start({ ...service, command: service.command.map(expand) });
      for (const { name, check } of some) await host.untilAll([name], 'is healthy', () => check);
    };
    await startWith(servers);

    const who = await host.exec('broker-0', ['sh', '-c', 'touch /x $ROCKETMQ_HOME/x; id -u; cat /proc/1/status']);
    expect(who.stdout).toMatch(/^3000\n(.*\n)*NoNewPrivs:\s1\n/);
    expect(who.stderr.match(/Read-only file system/g)).toHaveLength(2);

    const nameServers = `${host.addressOf('balancer')}:8080`;
    const brokers = ['broker-0', 'broker-1', 'broker-2'];
    await masterOf('namesrv-0', brokers);
    const page = PAGE.get('Docker Compose')!;
    const [, send = ''] = /^docker run .* batonmq (.*)/m.exec(page)!;
    await host.start({ name: 'neighbour', hosts: [], command: ['sleep', 'infinity'], mounts: [] });
    await host.untilAll(['neighbour'], 'has started', () => ['mqadmin', '--version']);
    expect((await host.exec('neighbour', send.split(' '))).stdout).toContain('SEND_OK');
    const grpcSend = [join(E2E_ROOT, 'programs/node/grpc-send.mjs'), `endpoint=${nameServers}`, 'topic=orders'];
    await eventually(10_000, 'a gRPC send', () => mustRun(process.execPath, grpcSend, { limitMs: 10_000 }));

    expect(await followStoreCommands(services)).toMatch(/\/home\/rocketmq\/store[^]*no problem found/);
    await host.untilAll(['broker-1'], 'is ready', () => ['node', '-e', READY]);
    const master = await masterOf('namesrv-0', brokers);

    // No port is published here, so this machine's remoting clients need the balancer's own address.
    const proxies = servers.filter(({ name }) => name.startsWith('proxy'));
    for (const { name } of proxies) await host.stop(name);
    await startWith(proxies, host.addressOf('balancer'));
    await host.untilAll(['neighbour'], 'sends', () => send.replace('namesrv-0:9876', 'balancer:8080').split(' '));
    expect(await sendWhile(nameServers, () => host.stop(master))).toBeGreaterThan(0);
    expect(await sendWhile(nameServers, () => host.stop('proxy-0'))).toBeGreaterThan(0);
    const names = await host.exec('namesrv-0', ['mqadmin', 'clusterList', '-n', 'namesrv-1:9876']);
    expect(names.stdout).toContain('broker-a');
  });

  it('of the Helm chart get their values, and survive a rolling update and a full restart', async () => {
    const volumes = join(directory, 'volumes');
    const manifests = await renderChart({
      properties: { maxMessageSize: 8388608 },
      brokers: {
        learners: 1,
        existingSecret: 'own',
        properties: { mappedFileSizeCommitLog: 2 ** 26, fileReservedTime: 1 },
      },
      console: { enabled: true },
    });
    const secret = { metadata: { name: 'own' }, stringData: { 'a.conf': 'fileReservedTime=5' } } as unknown as Manifest;
    const pods = podsOf([...manifests, secret], volumes);
    own(volumes);
    const named = (pattern: RegExp): Pod[] => pods.filter(({ name }) => pattern.test(name));
    const startUntilReady = async (some: readonly Pod[]): Promise<void> => {
      for (const pod of some) await host.start(pod);
      const servers = some.flatMap(({ name }) => (/balancer|console/.test(name) ? [] : name));
      await host.untilAll(servers, 'is ready', () => ['node', '-e', READY]);
    };
    const inside = async (...command: string[]) => (await host.exec('shop-controller-0', command)).stdout;
    const mqadmin = (line: string) => inside('mqadmin', ...line.split(' '), '-n', 'shop-controller.queues.svc:9876');
    await startUntilReady(pods);

    const keys = await mqadmin(`getBrokerConfig -b ${host.addressOf('shop-broker-a-1')}:10911`);
    const expected = { maxMessageSize: 8388608, fileReservedTime: 5, zoneName: 'zone-1', machineName: 'node-of-shop' };
    for (const [key, value] of Object.entries(expected)) expect(keys).toMatch(new RegExp(`${key} += +${value}`));
    const update = `updateBrokerConfig -b ${host.addressOf('shop-broker-a-1')}:10911 -k fileReservedTime -v 5`;
    expect(await mqadmin(update)).toContain('a restart undoes this change');
    expect(await mqadmin('doctor')).toMatch(
      /^Learner .*\nNot checked: proxies .*\nRelease: BatonMQ .*\nChecked .* 0 problems/,
    );
    const page = "fetch('http://127.0.0.1:8088/').then(({ ok }) => process.exit(ok ? 0 : 1))";
    await host.untilAll(['shop-console-0'], 'serves', () => ['node', '-e', page]);

    const brokers = named(/broker-a-\d/);
    const replicas = brokers.map(({ name }) => name);
    const controllers = [0, 1, 2].map((number) => `${host.addressOf(`shop-controller-${number}`)}:9876`);
    const sent = await sendWhile(controllers.join(';'), async () => {
      for (const pod of brokers) {
        expect(await host.exec(pod.name, pod.preStop!)).toMatchObject({
          code: 0,
          stdout: 'mqbroker is safe to stop\n',
        });
        await host.stop(pod.name);
        await startUntilReady([pod]);
        expect(await mqadmin('getSyncStateSet -b broker-a')).toContain('#SyncStateSetNums\t3');
      }
    });
    expect(sent).toBeGreaterThan(0);

    const servers = named(/broker|controller|proxy/);
    for (const { name } of servers) await host.stop(name, 'SIGKILL');
    await startUntilReady(servers);
    await masterOf('shop-controller-0', replicas);
    // The balancer has kept running, and must find the proxies at their new addresses.
    const send = 'mqadmin sendMessage -t orders -p last -n shop-proxy.queues.svc:8080'.split(' ');
    await eventually(10_000, 'a send through the balancer', async () => /SEND_OK/.test(await inside(...send)), 1000);
  });
});
