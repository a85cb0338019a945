import { existsSync, mkdtempSync, readFileSync, readdirSync, rmSync } from 'node:fs';
import { connect, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { Producer } from '@batonmq/client';
import { LocalCluster } from 'batonmq';
import type { DemoResult } from 'batonmq/internals';
import { failover } from '../examples/local-cluster';
import { eventually, within } from '../../harness/deadline';
import { nodeProgram } from '../../harness/grpc-clients';
import { typedTopics } from '../../harness/proxied-cluster';
import { TestProcess, cliOf } from '../../harness/test-process';

const CLI = cliOf('batonmq');

const MODES = ['--namesrvs 1 --brokers 2', '--single'];

function launch(args: readonly string[], temporary: string) {
  const out = TestProcess.ours('batonmq', args, { env: { ...process.env, TMPDIR: temporary } });
  return { child: out.child, out, exit: out.closed };
}

const isAlive = (pid: number): boolean => {
  try {
    process.kill(pid, 0);
    return true;
  } catch {
    return false;
  }
};

const accepts = (host: string, port: number): Promise<boolean> =>
  new Promise((resolve) => {
    const socket = connect(port, host, () => {
      socket.destroy();
      return resolve(true);
    }).on('error', () => resolve(false));
  });

interface Up {
  readonly consoleUrl: string;
  readonly namesrvAddr: string;
  readonly directory: string;
  readonly nodes: readonly {
    readonly name: string;
    readonly kind: string;
    readonly address: string;
    readonly pid: number;
  }[];
}

describe('the local cluster', () => {
  let temporary = '';
  beforeEach(() => {
    temporary = mkdtempSync(join(tmpdir(), 'batonmq-e2e-'));
  });
  afterEach(() => rmSync(temporary, { recursive: true, force: true }));

  it('serves remoting clients through its proxy, which advertises the address that it listens on', async () => {
    const cluster = new LocalCluster({ directory: join(temporary, 'cluster'), brokers: 1, proxy: true });
    await cluster.start();
    const [host, grpcPort] = cluster.grpcEndpoint!.split(':');
    const producer = new Producer({ nameServers: `${host}:${Number(grpcPort) + 1}` });
    try {
      await cluster.createTopic('orders', 1);
      expect(await producer.send({ topic: 'orders', body: 'a book' })).toMatchObject({ queueOffset: 0 });
    } finally {
      await producer.stop();
      await cluster.stop();
    }
  });

  it('demo --json: three failovers, nothing lost, one JSON line, nothing left behind', async () => {
    const { out, exit } = launch(['demo', '--json'], temporary);
    const code = await within(150_000, 'the demo ends', exit);
    const lines = out.stdout.trim().split('\n');
    expect(lines).toHaveLength(1);
    const result = JSON.parse(lines[0] as string) as DemoResult;
    expect(result).toMatchObject({ lost: 0, consumed: expect.any(Number) });
    expect(result.failovers.map((one) => one.epoch)).toEqual([2, 3, 4]);
    expect(result.acknowledged).toBeGreaterThan(100);
    expect(Object.keys(result.rssMb)).toHaveLength(6);
    expect(code).toBe(0);
    expect(readdirSync(temporary)).toEqual([]);
  });

  it("runs README's example", async () => {
    const readme = readFileSync(join(dirname(CLI), '../README.md'), 'utf8');
    expect(readme).toContain(readFileSync(join(__dirname, '../examples/local-cluster.ts'), 'utf8'));
    const log = jest.spyOn(console, 'log').mockImplementation(() => {});
    const [killed, successor] = await within(60_000, 'the example ends', failover(temporary));
    log.mockRestore();
    expect([killed, successor]).toEqual([expect.stringMatching(/^broker-a/), expect.stringMatching(/^broker-a/)]);
    expect(successor).not.toBe(killed);
  });

  it.each(['SIGINT', 'SIGTERM'] as const)('up ends on %s without a process or a file left', async (signal) => {
    const { child, out, exit } = launch(['up', '--temporary', '--port', '0', '--json'], temporary);
    const up = await eventually(60_000, 'the cluster is up', () =>
      out.stdout.endsWith('\n') ? (JSON.parse(out.stdout) as Up) : undefined,
    );
    // Three name servers, three brokers and a proxy.
    expect(up.nodes).toHaveLength(7);
    expect(up.nodes.every((node) => isAlive(node.pid))).toBe(true);
    expect(await (await fetch(up.consoleUrl)).text()).toContain('<title>BatonMQ</title>');
    const topology = await (await fetch(`${up.consoleUrl}/api/topology`)).json();
    expect(topology).toMatchObject({ groups: [{ brokerName: 'broker-a' }] });
    child.kill(signal);
    expect(await within(30_000, 'up ends', exit)).toBe(0);
    expect(up.nodes.filter((node) => isAlive(node.pid))).toEqual([]);
    expect(existsSync(up.directory)).toBe(false);
  });

  // Only Linux routes all of 127.0.0.0/8 to the loopback interface.
  (process.platform === 'linux' ? it : it.skip)('up listens on 127.0.0.1 only', async () => {
    const { child, out, exit } = launch(
      ['up', '--temporary', '--port', '0', '--json', '--namesrvs', '1', '--brokers', '1'],
      temporary,
    );
    const up = await eventually(60_000, 'the cluster is up', () =>
      out.stdout.endsWith('\n') ? (JSON.parse(out.stdout) as Up) : undefined,
    );
    const offsets: Record<string, number[]> = { namesrv: [0], broker: [-2, 0, 1], proxy: [0, 1] };
    const ports = [
      Number(new URL(up.consoleUrl).port),
      ...up.nodes.flatMap(({ kind, address }) => (offsets[kind] ?? []).map((by) => Number(address.split(':')[1]) + by)),
    ];
    const [own, other] = await Promise.all(
      ['127.0.0.1', '127.0.0.2'].map((host) => Promise.all(ports.map((port) => accepts(host, port)))),
    );
    child.kill('SIGINT');
    expect(await within(30_000, 'up ends', exit)).toBe(0);
    expect({ own, other }).toEqual({ own: Array(7).fill(true), other: Array(7).fill(false) });
  });

  (process.platform === 'linux' ? it : it.skip).each(MODES)(
    'up %s takes broker keys and a listen address',
    async (mode) => {
      const flags = ['--listen', '127.0.0.2', '--property', 'maxMessageSize=2000', '--no-console', '--json'];
      const { child, out, exit } = launch(
        ['up', '--temporary', '--port', '0', ...mode.split(' '), ...flags],
        temporary,
      );
      const up = await eventually(60_000, 'the cluster is up', () =>
        out.stdout.endsWith('\n') ? (JSON.parse(out.stdout) as Up) : undefined,
      );
      for (const { address, pid } of up.nodes) {
        const [host, port] = address.split(':');
        expect([host, await accepts('127.0.0.1', Number(port))]).toEqual(['127.0.0.2', false]);
        expect(pid === child.pid).toBe(mode === '--single');
      }
      // A send succeeds only if the route has the broker's real address.
      const producer = new Producer({ nameServers: up.namesrvAddr });
      await producer.send({ topic: 'orders', body: 'small' });
      await expect(producer.send({ topic: 'orders', body: 'x'.repeat(3000) })).rejects.toThrow(/2000/);
      await producer.stop();
      child.kill('SIGINT');
      expect(await within(30_000, 'up ends', exit)).toBe(0);
      expect(readdirSync(temporary)).toEqual([]);
    },
  );

  it.each(MODES)('up %s does not start with an unknown broker key', async (mode) => {
    const { out, exit } = launch(
      ['up', '--temporary', '--port', '0', ...mode.split(' '), '--property', 'flushDiskTyp=x'],
      temporary,
    );
    expect([await within(60_000, 'up ends', exit), out.stderr]).toEqual([
      1,
      expect.stringMatching(/^batonmq: .*flushDiskTyp/),
    ]);
    expect(readdirSync(temporary)).toEqual([]);
  });

  it.each(MODES)('up %s prints an endpoint at which a 5.x client sends, receives and acknowledges', async (mode) => {
    const { child, out, exit } = launch(['up', '--temporary', '--port', '0', ...mode.split(' ')], temporary);
    await eventually(60_000, 'the cluster is up', () => out.stdout.includes('Next: '));
    const [, endpoint = ''] = /endpoint \(for 5\.x clients\): +(\S+)/.exec(out.stdout) ?? [];
    const [, nameServers = ''] = /name servers \(for clients\): +(\S+)/.exec(out.stdout) ?? [];
    await typedTopics(nameServers, { orders: 'MIXED' });
    const heard: string[] = [];
    const args = { endpoint, group: 'billing', topic: 'orders' };
    const client = nodeProgram('grpc-traffic', temporary, args, ({ event }) => void heard.push(event));
    await client.first('received', 60_000);
    // It ends when all that it sent is acknowledged.
    await client.stop(60_000);
    expect(heard).toContain('sent');
    expect(heard).not.toContain('failed');
    child.kill('SIGINT');
    expect(await within(30_000, 'up ends', exit)).toBe(0);
  });

  it("up does not need the proxy's usual ports", async () => {
    const others = [8080, 8081].map((port) =>
      createServer()
        .on('error', () => {})
        .listen(port),
    );
    const { child, out, exit } = launch(
      ['up', '--temporary', '--port', '0', '--json', '--namesrvs', '1', '--brokers', '1'],
      temporary,
    );
    await eventually(
      60_000,
      'the cluster is up, or has failed to start',
      () => out.stdout.endsWith('\n') || child.exitCode !== null,
    );
    child.kill('SIGINT');
    expect([await within(30_000, 'up ends', exit), out.stderr]).toEqual([0, expect.stringMatching(/^starting .*\n$/)]);
    for (const other of others) other.close();
  });

  it('Ctrl-C in the middle of the start leaves nothing either', async () => {
    const { child, out, exit } = launch(['demo'], temporary);
    await eventually(30_000, 'the start has begun', () => out.stderr.includes('starting'));
    await eventually(30_000, 'processes are there', () => readdirSync(temporary).length > 0);
    child.kill('SIGINT');
    expect(await within(30_000, 'the demo ends', exit)).toBe(130);
    expect(readdirSync(temporary)).toEqual([]);
  });

  it('kill -9 of the launcher also stops its nodes', async () => {
    const { child, out, exit } = launch(['up', '--temporary', '--port', '0', '--json'], temporary);
    const up = await eventually(60_000, 'the cluster is up', () =>
      out.stdout.endsWith('\n') ? (JSON.parse(out.stdout) as Up) : undefined,
    );
    child.kill('SIGKILL');
    await exit;
    await eventually(30_000, 'all nodes have ended', () => up.nodes.every((node) => !isAlive(node.pid)));
  });
});
