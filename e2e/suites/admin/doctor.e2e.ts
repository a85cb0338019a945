import { spawnSync } from 'node:child_process';
import { appendFileSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { join } from 'node:path';
import type { Admin } from '@batonmq/admin';
import { nodeHost, silentLog } from '@batonmq/host';
import { RemotingClient, RequestCode } from '@batonmq/remoting';
import { freePorts } from 'batonmq';
import { eventually } from '../../harness/deadline';
import { Deployment, GROUP, ServerProcess, groupWhen, inSync, masterOf, startAll } from '../../harness/deployment';
import { NetworkLocation } from '../../harness/network-location';
import { removeTemporaryDirectory, temporaryDirectory } from '../../harness/paths';
import { runCommand } from '../../harness/run-command';
import { cliOf } from '../../harness/test-process';
import { allowErrorLogs } from '../../harness/jest/error-logs';

const LIMIT_MS = 45_000;
const HOST = '127.0.0.1';
const PASSWORD = 'correctHorse42';
const canMount = spawnSync('unshare', ['-Urm', 'mount', '-t', 'tmpfs', 'none', '/tmp']).status === 0;

/** A server whose file ends with lines of any form. */
function appendLines(server: ServerProcess, ...lines: string[]): void {
  const prepare = server.prepare.bind(server);
  server.prepare = () => {
    const paths = prepare();
    appendFileSync(paths.file, lines.join('\n'));
    return paths;
  };
}

const lineOf = (server: ServerProcess, key: string): number =>
  1 +
  readFileSync(server.prepare().file, 'utf8')
    .split('\n')
    .findIndex((line) => line.startsWith(key));

jest.setTimeout(3 * LIMIT_MS);

describe('doctor with what the servers report', () => {
  let directory: string;
  let deployment: Deployment;
  let nameServer: ServerProcess;
  let controllers: string;
  let brokers: ServerProcess[];
  let admin: Admin;

  beforeEach(async () => {
    directory = await temporaryDirectory('doctor');
    deployment = new Deployment(directory);
    const servers = await deployment.nameServers(1, 1);
    nameServer = servers.names[0]!;
    controllers = servers.controllers;
    brokers = await deployment.brokers(2, nameServer.address, controllers);
  });

  afterEach(async () => {
    await deployment.stop();
    await removeTemporaryDirectory(directory);
  });

  async function start(servers = deployment.processes): Promise<void> {
    await startAll(servers);
    admin = deployment.admin(nameServer.address, controllers);
    await groupWhen(admin, '2 in sync', inSync(2), LIMIT_MS);
  }

  /** Repeats the command until its output matches. */
  function doctor(expected: RegExp, ...flags: string[]) {
    const args = [cliOf('mqadmin'), 'doctor', '-n', nameServer.address, '--grace-period', '0', ...flags];
    return eventually(LIMIT_MS, 'the diagnosis', async () => {
      const result = await runCommand(process.execPath, args, { limitMs: LIMIT_MS });
      expect(result.stdout).toMatch(expected);
      return result;
    });
  }

  async function addProxy(keys: Record<string, number> = {}, place?: NetworkLocation): Promise<ServerProcess> {
    const [port = 0, grpcServerPort = 0] = await freePorts(2);
    const all = {
      namesrvAddr: nameServer.address,
      bindAddress: HOST,
      remotingAccessAddr: HOST,
      remotingListenPort: port,
      grpcServerPort,
      ...keys,
    };
    const proxy = new ServerProcess('proxy', 'mqproxy', port, join(directory, `proxy-${port}`), all, place);
    deployment.processes.push(proxy);
    return proxy;
  }

  /** Replaces the embedded controller. */
  async function addController(place?: NetworkLocation): Promise<ServerProcess> {
    const [port = 0] = await freePorts(1);
    controllers = `${HOST}:${port}`;
    const keys = {
      bindAddress: HOST,
      controllerDLegerGroup: 'group1',
      controllerDLegerPeers: `n0-${controllers}`,
      controllerDLegerSelfId: 'n0',
      controllerStorePath: join(directory, 'disk', 'store'),
    };
    const controller = new ServerProcess(
      'controller',
      'mqcontroller',
      port,
      join(directory, 'controller'),
      keys,
      place,
    );
    deployment.processes.push(controller);
    nameServer.configure({ enableControllerInNamesrv: false });
    for (const broker of brokers) broker.configure({ controllerAddr: controllers });
    return controller;
  }

  it('names a misspelt allAckInSyncStateSet, and what it costs', async () => {
    for (const broker of brokers) broker.configure({ allAckInSyncStateSet: false, allAckInSyncStateSets: true });
    const [operatorPort = 0] = await freePorts(1);
    brokers[0]!.configure({ operatorPort });
    await start();
    const { code, stdout } = await doctor(/2 brokers.* 0 problems/);
    expect(code).toBe(0);
    expect(stdout).toMatch(
      new RegExp(
        `Warning: line ${lineOf(brokers[0]!, 'allAckInSyncStateSets')} .* did you mean allAckInSyncStateSet\\?`,
      ),
    );
    expect(stdout).toContain('set allAckInSyncStateSet=true (broker-a)');
    const metrics = await (await fetch(`http://${HOST}:${operatorPort}/metrics`)).text();
    expect(metrics).toMatch(/^batonmq_config_warnings\{.*kind="misspelt".*\} 1$/m);
    expect(metrics).toMatch(/^batonmq_log_lines_total\{.*level="warn".*\} [1-9]/m);
  });

  it('names a new replica without enableControllerMode', async () => {
    await start();
    const [added] = await deployment.brokers(1, nameServer.address, controllers, { enableControllerMode: false });
    await added!.start();
    await doctor(
      new RegExp(`evidence: +${added!.address} .*controllerAddr has no effect without enableControllerMode`),
    );
  });

  it("names a slave's wrong cluster name, with which it exits, or is rejected if its store is empty", async () => {
    await start();
    const master = await masterOf(admin, brokers);
    const slave = brokers.find((one) => one !== master)!;
    await slave.kill();
    slave.configure({ brokerClusterName: 'Other' });
    await expect(slave.start()).rejects.toThrow('HA_IDENTITY_MISMATCH');
    await doctor(/is down; .* no successor .*\n +evidence: .*brokerClusterName or brokerName is not that of the store/);

    rmSync(join(slave.directory, 'store'), { recursive: true });
    await slave.start();
    await doctor(/belongs to cluster DefaultCluster, not Other/, '-c', 'DefaultCluster');
    await slave.kill();
    await doctor(/is down; .* no successor .*\n +why it matters/);
  });

  it("names a proxy's descriptor limit", async () => {
    const proxy = await addProxy({}, new NetworkLocation(HOST, ['sh', '-c', 'ulimit -n 128; exec "$@"', 'sh']));
    await start();
    const leaked = Array.from({ length: 200 }, () => connect(proxy.port, HOST).on('error', () => {}));
    try {
      const { code } = await doctor(/✗ the proxy .* has reached the limit openFiles/, '--proxyAddress', proxy.address);
      expect(code).toBe(1);
    } finally {
      for (const socket of leaked) socket.destroy();
    }
  });

  (canMount ? it : it.skip)("names a controller's full disk (needs unshare and user namespaces)", async () => {
    // The write that fails may be the one with which a broker accepts its election.
    allowErrorLogs(/No space left/, /the Raft node stopped/, /role change failed/);
    const disk = join(directory, 'disk');
    mkdirSync(disk);
    const script = 'mount -t tmpfs -o size=4m none "$0" && exec "$@"';
    const controller = await addController(new NetworkLocation(HOST, ['unshare', '-Urm', 'sh', '-c', script, disk]));
    await start();
    expect(() => writeFileSync(`/proc/${controller.pid}/root${disk}/filler`, Buffer.alloc(4 << 20))).toThrow('ENOSPC');
    // The last page of the Raft log still has room for some entries.
    await eventually(LIMIT_MS, 'a failed write', async () => {
      for (const id of [1, 2]) await admin.electMaster('DefaultCluster', GROUP, id).catch(() => {});
      return controller.output.includes('raft node failed');
    });
    const { stdout } = await doctor(new RegExp(`evidence: +${controllers} logged .*the disk is full.* \\d+ times`));
    expect(stdout).not.toContain(`${controllers} keeps logging errors`);
  });

  it('hears from every kind of server, and none reveals a password from its file', async () => {
    const controller = await addController();
    const proxy = await addProxy({ proxyWorkers: 2 });
    const [port = 0] = await freePorts(1, [-2, 0]);
    const container = deployment.add('container', 'mqbrokercontainer', port, { listenPort: port, bindAddress: HOST });
    const servers = [nameServer, controller, proxy, container, ...brokers];
    for (const [index, server] of servers.entries()) {
      appendLines(server, '\n'.repeat(20 * index), `operatorPrt=${PASSWORD}`, `pasword=${PASSWORD}`, PASSWORD);
    }
    container.configure({ brokerConfigPaths: brokers[1]!.prepare().file });
    await start(servers.slice(0, -1));
    const { stdout } = await doctor(/2 brokers.* 0 problems/, '--proxyAddress', proxy.address);
    expect(stdout).not.toContain(PASSWORD);

    const client = new RemotingClient(nodeHost(silentLog));
    const codes = [
      RequestCode.GET_BROKER_CLUSTER_INFO,
      RequestCode.GET_BROKER_RUNTIME_INFO,
      RequestCode.CONTROLLER_GET_METADATA_INFO,
      RequestCode.GET_BROKER_CONFIG,
      RequestCode.GET_NAMESRV_CONFIG,
      RequestCode.GET_CONTROLLER_CONFIG,
    ];
    try {
      for (const server of servers) {
        expect(stdout).toContain(`line ${lineOf(server, 'operatorPrt')} in the configuration of ${server.address} `);
        const responses = await Promise.all(
          codes.map((code) => client.invoke(server.address, { code, header: { withDiagnostics: 'true' } }, LIMIT_MS)),
        );
        const text = responses
          .map(({ extFields, remark, body }) => JSON.stringify([extFields, remark, String(body)]))
          .join();
        expect(text).toContain('an unknown key is ignored');
        expect(text).not.toContain(PASSWORD);
      }
    } finally {
      await client.stop();
    }
  });

  it('adds nothing for Java-only keys, a failover, a restart or a working proxy', async () => {
    const javaKeys = {
      sendMessageThreadPoolNums: 64,
      useEpollNativeSelector: true,
      isProcessReadEvent: true,
      filterServerNums: 0,
    };
    for (const broker of brokers) broker.configure(javaKeys);
    const proxy = await addProxy();
    await start();
    const master = await masterOf(admin, brokers);
    await master.kill();
    await groupWhen(admin, 'a failover', inSync(1), LIMIT_MS);
    await master.start();
    const { stdout } = await doctor(/2 brokers.* 0 problems/, '--probe', '--proxyAddress', proxy.address);
    expect(stdout.match(/^(Warning:|Not checked| +evidence).*/gm)).toBeNull();
  });
});
