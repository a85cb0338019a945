// Runs the programs of docs/applications/composing.md as its reader does: as separate processes, through their ports
// and their output.
import { join } from 'node:path';
import { Producer, PullConsumer } from '@batonmq/client';
import { TIMEOUT_FACTOR, eventually } from '../../harness/deadline';
import { freePorts } from '../../harness/free-ports';
import { E2E_ROOT, removeTemporaryDirectory, temporaryDirectory } from '../../harness/paths';
import { TestProcess } from '../../harness/test-process';
import { interopSuite } from '../../harness/jest/interop-suite';

const LIMIT_MS = 60_000;

interopSuite('the guide to composing a deployment', [], () => {
  const running: TestProcess[] = [];
  let directory: string;

  beforeEach(async () => {
    directory = await temporaryDirectory('compose');
  });
  afterEach(async () => {
    await Promise.all(running.splice(0).map((one) => one.kill()));
    await removeTemporaryDirectory(directory);
  });

  function run(name: string, args: readonly (string | number)[], env = process.env): TestProcess {
    const command = [process.execPath, join(E2E_ROOT, '../examples/compose', `${name}.ts`), ...args.map(String)];
    const started = new TestProcess(command, { cwd: directory, env });
    running.push(started);
    return started;
  }

  function mqadmin(...args: string[]): Promise<string> {
    const admin = TestProcess.ours('mqadmin', args);
    return admin.closed.then(() => admin.output);
  }

  /** Repeats a request until it succeeds. @returns the body */
  async function http(port: number, method: string, body?: string): Promise<string> {
    const succeeded = async () => {
      const response = await fetch(`http://127.0.0.1:${port}/color`, { method, body: body ?? null });
      return response.ok && { text: await response.text() };
    };
    return (await eventually(LIMIT_MS, `${method} on port ${port}`, succeeded)).text;
  }

  it('runs three name servers with embedded controllers, which stop on Ctrl-C', async () => {
    const port = await freePorts(6);
    const peers = [0, 1, 2].map((at) => `n${at}-127.0.0.1:${port + 3 + at}`).join(';');
    const servers = [0, 1, 2].map((at) => run('name-server', [`n${at}`, port + at, `n${at}`, peers]));
    const metadata = () => mqadmin('getControllerMetaData', '-a', `127.0.0.1:${port + 3}`);
    await eventually(LIMIT_MS, 'a leader', async () => /ControllerLeaderId\s+n\d/.test(await metadata()));
    expect(await mqadmin('getNamesrvConfig', '-n', `127.0.0.1:${port}`)).toContain('kvConfig.json');
    expect(await Promise.all(servers.map((one) => one.kill('SIGINT')))).toEqual([0, 0, 0]);
  });

  it('runs a controller alone that serves only signed requests', async () => {
    const address = `127.0.0.1:${await freePorts()}`;
    const CLUSTER_CREDENTIALS = '{"accessKey":"node","secretKey":"secret"}';
    const controller = run('controller', ['c', 'n0', `n0-${address}`], { ...process.env, CLUSTER_CREDENTIALS });
    await controller.prints('controller at');
    const config = (...flags: string[]) => mqadmin('getControllerConfig', '-a', address, ...flags);
    expect(await config('--accessKey', 'node', '--secretKey', 'secret')).toContain('controllerDLegerPeers');
    expect(await config()).not.toContain('controllerDLegerPeers');
    expect(await controller.kill('SIGINT')).toBe(0);
  });

  it('runs everything in one process, with hooks', async () => {
    const program = run('one-process', []);
    expect([await program.closed, program.stdout]).toEqual([
      0,
      expect.stringMatching(/an order needs a key.*\ndelivering to billing\nreceived a book\n$/),
    ]);
  });

  it('runs all three servers in three processes, and keeps every message when the master is killed or stopped', async () => {
    const first = await freePorts(18);
    const ports = [first, first + 6, first + 12];
    const nameServers = ports.map((port) => `127.0.0.1:${port}`).join(';');
    const node = (at: number) => run('cluster-node', [`node${at}`, at, ports.join()]);
    const nodes = [0, 1, 2].map(node);
    const isInSync = async () => {
      const state = await mqadmin('getSyncStateSet', '-a', `127.0.0.1:${first + 1}`, '-b', 'broker-a');
      return state.match(/(?<!Not)InSyncReplica:/g)?.length === 3;
    };
    const isMaster = (one: TestProcess) => /master in epoch \d+\n$/.test(one.stdout);
    const master = () => eventually(LIMIT_MS, 'a master', () => nodes.find((one) => one.running && isMaster(one)));

    const producer = new Producer({ nameServers, sendTimeoutMs: LIMIT_MS * TIMEOUT_FACTOR });
    const sent: string[] = [];
    async function send(body: string): Promise<void> {
      await producer.send({ topic: 'orders', body });
      sent.push(body);
    }

    for (const signal of ['SIGKILL', 'SIGINT'] as const) {
      await eventually(LIMIT_MS, 'all replicas are in sync', isInSync);
      await send(`before ${signal}`);
      const failed = await master();
      expect(await failed.kill(signal)).toBe(signal === 'SIGINT' ? 0 : null);
      await send(`after ${signal}`);
      await master();
      const at = nodes.indexOf(failed);
      nodes[at] = node(at);
      await nodes[at].prints('slave in epoch');
    }
    await producer.stop();

    const received = new Set<string>();
    const consumer = new PullConsumer({ nameServers, group: 'billing', topic: 'orders' });
    await eventually(LIMIT_MS, 'every message', async () => {
      for (const { body } of await consumer.receive({ timeoutMs: 1000 })) received.add(String(body));
      return received.size >= sent.length;
    }).finally(() => consumer.stop());
    expect(received).toEqual(new Set(sent));
  });

  it("replicates a text file, and fails over to the policy's choice", async () => {
    const port = await freePorts(10);
    const address = `127.0.0.1:${port + 9}`;
    const controller = run('controller', ['c', 'n0', `n0-${address}`]);
    const httpPort = (at: number): number => port + 3 * at + 2;
    const journal = (at: number) => run('journal', [`j${at}`, port + 3 * at, httpPort(at), address]);
    const replicas: TestProcess[] = [];
    for (const at of [0, 1, 2]) {
      replicas.push(journal(at));
      await replicas[at]?.prints(at === 0 ? 'master in epoch 1' : 'slave in epoch 1');
    }
    const isInSync = async () =>
      /InSyncReplica:.*brokerId=3/.test(await syncStateSet()) &&
      /InSyncReplica:.*brokerId=2/.test(await syncStateSet());
    const syncStateSet = async () =>
      (await mqadmin('getSyncStateSet', '-a', address, '-b', 'journal')).replace(/NotInSync.*/g, '');
    await http(httpPort(0), 'POST', 'one');
    await eventually(LIMIT_MS, 'all replicas are in sync', isInSync);

    await replicas[0]?.kill();
    await controller.prints('journal: replica 3 is master; cause: master-disconnected; risk of loss: none');
    await http(httpPort(2), 'POST', 'two');
    journal(0);
    for (const at of [0, 1, 2]) {
      await eventually(LIMIT_MS, 'both lines', async () =>
        /^("one"\n)+("two"\n)+$/.test(await http(httpPort(at), 'GET')),
      );
    }
    expect(await replicas[2]?.kill('SIGINT')).toBe(0);
    await controller.prints('cause: master-stopped');
  });

  it('has a log that passes the conformance suite', async () => {
    const tests = run('line-log.test', []);
    expect([await tests.closed, tests.output]).toEqual([0, expect.stringMatching(/pass 1\d/)]);
  });

  it('runs a Raft service in three processes, of which any one may fail', async () => {
    const port = await freePorts(6);
    const member = (at: number) => run('raft-service', [`kv${at}`, at, [port, port + 2, port + 4].join()]);
    const members = [0, 1, 2].map(member);
    for (const at of [0, 1, 2]) {
      const [next, other] = [1, 2].map((step) => port + 2 * ((at + step) % 3) + 1) as [number, number];
      await http(next, 'PUT', `value ${at}`);
      await members[at]?.kill();
      expect(await http(other, 'GET')).toBe(`value ${at}`);
      member(at);
    }
  });
});
