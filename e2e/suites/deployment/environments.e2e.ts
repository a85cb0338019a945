import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { connect, type Socket } from 'node:net';
import { join } from 'node:path';
import { nodeHost, silentLog } from '@batonmq/host';
import { Requests } from '@batonmq/protocol';
import { RemotingClient } from '@batonmq/remoting';
import { LocalCluster } from 'batonmq';
import { eventually } from '../../harness/deadline';
import { freePorts } from '../../harness/free-ports';
import { withTemporaryDirectory } from '../../harness/paths';
import { TestProcess } from '../../harness/test-process';

const LIMIT_MS = 30_000;
const client = new RemotingClient(nodeHost(silentLog));
afterAll(() => client.stop());

it('a slave rejoins a master whose clients have all connections, while further clients are rejected', () =>
  withTemporaryDirectory('reserve', async (directory) => {
    const cluster = new LocalCluster({
      directory,
      nameServers: 1,
      brokers: 2,
      brokerProperties: { maxConnections: '20' },
    });
    const leaked: Socket[] = [];
    const untilInSync = (count: number) =>
      eventually(LIMIT_MS, `${count} in sync`, async () => (await cluster.groupState()).syncStateSet.length === count);
    try {
      await cluster.start();
      const master = await cluster.masterNode();
      const slave = cluster.nodes.find((one) => one.kind === 'broker' && one !== master)!;
      await slave.kill('SIGKILL');
      await untilInSync(1);
      while (leaked.length < 100) {
        const socket = connect(Number(master.address.split(':')[1]), '127.0.0.1').on('error', () => {});
        leaked.push(socket);
        await once(socket, 'connect');
      }
      const heartbeat = client.invoke(master.address, Requests.Heartbeat.request({}, { clientID: 'late' }), LIMIT_MS);
      await expect(heartbeat).rejects.toMatchObject({ code: 'CONNECTION_CLOSED' });
      await slave.start();
      await untilInSync(2);
      expect(await client.invoke(master.address, Requests.GetBrokerConfig.request({}), LIMIT_MS)).toMatchObject({
        code: 0,
      });
      expect(readFileSync(master.logFile, 'utf8')).toContain('"limit":"maxConnections"');
    } finally {
      for (const socket of leaked) socket.destroy();
      await cluster.stop();
    }
  }));

const withNameServer = (test: (server: TestProcess, address: string) => Promise<void>): Promise<void> =>
  withTemporaryDirectory('environment', async (directory) => {
    const port = await freePorts();
    const file = join(directory, 'namesrv.conf');
    writeFileSync(file, `listenPort=${port}\nbindAddress=127.0.0.1\n`);
    const env = { ...process.env, HOME: directory, PASSWORD: 'hunter2' };
    const server = TestProcess.ours('mqnamesrv', ['-c', file], { env });
    try {
      await eventually(LIMIT_MS, 'the start', () => server.stdout.includes('boot success'));
      await test(server, `127.0.0.1:${port}`);
    } finally {
      server.signal('SIGKILL');
    }
  });

it('a server whose log is not read serves requests, reports the lines that it has dropped, and can stop', () =>
  withNameServer(async (server, address) => {
    // Each of these requests logs an audit record with the name.
    const request = Requests.WipeWritePermOfBroker.request({ brokerName: 'x'.repeat(10_000) });
    const fillLog = async (): Promise<void> => {
      server.child.stderr?.pause();
      for (let count = 0; count < 600; count++) expect((await client.invoke(address, request, LIMIT_MS)).code).toBe(0);
    };
    await fillLog();
    server.child.stderr?.resume();
    await eventually(LIMIT_MS, 'the count', () => server.stderr.includes('dropped log lines'));
    await fillLog();
    server.signal('SIGTERM');
    await eventually(LIMIT_MS, 'the exit', () => server.child.exitCode === 0);
  }));

it('SIGQUIT logs a report without secrets, and ends nothing', () =>
  withNameServer(async (server, address) => {
    server.signal('SIGQUIT');
    await eventually(LIMIT_MS, 'the report', () => /heapUsed.*diagnostic report/.test(server.stderr));
    expect(server.stderr).not.toContain('hunter2');
    expect((await client.invoke(address, Requests.GetBrokerClusterInfo.request({}), LIMIT_MS)).code).toBe(0);
  }));
