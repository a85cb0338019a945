import { readFileSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { nodeHost, silentLog } from '@batonmq/host';
import { Requests } from '@batonmq/protocol';
import { RemotingClient, RequestCode } from '@batonmq/remoting';
import { AdminQueries } from '../../harness/admin-queries';
import { eventually } from '../../harness/deadline';
import { freePorts } from '../../harness/free-ports';
import { javaClassPath, type JavaArtifacts } from '../../harness/java-programs';
import { JavaServer } from '../../harness/java-server';
import { ServerProcess } from '../../harness/deployment';
import { removeTemporaryDirectory, temporaryDirectory } from '../../harness/paths';
import { interopSuite } from '../../harness/jest/interop-suite';

const LIMIT_MS = 300_000;
const START_MS = 120_000;
const FILE_BYTES = 1 << 20;
const SIZES = { mappedFileSizeCommitLog: String(FILE_BYTES), maxHashSlotNum: '100000', maxIndexNum: '400000' };
const MESSAGES = 1000;

type Kind = 'ours' | Extract<JavaArtifacts, `server-${string}`>;

/** In both implementations, a send then succeeds only once the slave has the message. */
const MASTER = { brokerId: '0', brokerRole: 'SYNC_MASTER', inSyncReplicas: '2' };
const SLAVE = { brokerId: '1', brokerRole: 'SLAVE' };

interface Running {
  readonly address: string;
  readonly store: string;
  readonly process: { kill(): Promise<void>; outputTail(): string };
}

/** The written log of a store directory. @param from start of a file */
function logOf(store: string, from: number, end: number): Buffer {
  const files: Buffer[] = [];
  for (let start = from; start < end; start += FILE_BYTES) {
    const file = readFileSync(join(store, 'commitlog', String(start).padStart(20, '0')));
    files.push(file.subarray(0, Math.min(FILE_BYTES, end - start)));
  }
  return Buffer.concat(files);
}

interopSuite('G21: master and slave without a controller, one of them Java', ['jdk', 'maven'], () => {
  let directory: string;
  let namesrv: string;
  const running: { kill(): Promise<void> }[] = [];
  const queries = new AdminQueries();
  const client = new RemotingClient(nodeHost(silentLog));

  beforeEach(async () => {
    directory = await temporaryDirectory('classic');
    const port = await freePorts();
    namesrv = `127.0.0.1:${port}`;
    const server = ServerProcess.withKeys('mqnamesrv', join(directory, 'namesrv'), { listenPort: String(port) });
    running.push(server);
    await server.start();
  });
  afterEach(async () => {
    for (const one of running.splice(0)) await one.kill();
    await removeTemporaryDirectory(directory);
  }, 60_000);
  afterAll(async () => {
    await queries.stop();
    await client.stop();
  });

  const start = async (kind: Kind, role: Record<string, string>): Promise<Running> => {
    const home = join(directory, role['brokerRole'] as string);
    const store = join(home, 'store');
    const port = (await freePorts(4)) + 2;
    const properties = {
      brokerClusterName: 'DefaultCluster',
      brokerName: 'broker-a',
      brokerIP1: '127.0.0.1',
      brokerIP2: '127.0.0.1',
      namesrvAddr: namesrv,
      listenPort: String(port),
      haListenPort: String(port + 1),
      storePathRootDir: store,
      storePathCommitLog: join(store, 'commitlog'),
      ...SIZES,
      ...role,
    };
    const process =
      kind === 'ours'
        ? ServerProcess.withKeys('mqbroker', home, properties)
        : new JavaServer({
            name: kind,
            kind: 'broker',
            classPath: await javaClassPath(kind),
            directory: home,
            heap: '1g',
            properties,
          });
    running.push(process);
    await process.start();
    return { address: `127.0.0.1:${port}`, store, process };
  };

  const send = async (master: string, body: Buffer): Promise<number> => {
    const header = Requests.SendMessageV2.header.encode({
      producerGroup: 'p',
      topic: 'T',
      defaultTopic: 'TBW102',
      defaultTopicQueueNums: 4,
      queueId: 0,
      sysFlag: 0,
      bornTimestamp: 1,
      flag: 0,
      properties: '',
      reconsumeTimes: 0,
      unitMode: false,
      maxReconsumeTimes: undefined,
      batch: false,
    });
    return (await client.invoke(master, { code: RequestCode.SEND_MESSAGE_V2, header, body }, 10_000)).code;
  };

  it.each<[Kind, Kind]>([
    ['ours', 'server-5.4.0'],
    ['server-5.4.0', 'ours'],
    ['ours', 'server-4.9.7'],
    ['server-4.9.7', 'ours'],
  ])(
    'master: %s, slave: %s',
    async (masterKind, slaveKind) => {
      const master = await start(masterKind, MASTER);
      const slave = await start(slaveKind, SLAVE);
      try {
        await eventually(START_MS, 'a message on both', async () => {
          return (await send(master.address, Buffer.from('first')).catch(() => -1)) === 0;
        });
      } catch (cause) {
        throw new Error(`${master.process.outputTail()}\n---\n${slave.process.outputTail()}`, { cause });
      }
      const codes = new Set<number>();
      for (let i = 0; i < MESSAGES; i++) codes.add(await send(master.address, Buffer.alloc(1500, `${i} `)));
      expect([...codes]).toEqual([0]);
      const end = await queries.logEnd(master.address);
      await eventually(START_MS, 'equal ends', async () => (await queries.logEnd(slave.address)) === end);
      // Java's master gives a new slave its last file only.
      const from = Math.min(...readdirSync(join(slave.store, 'commitlog')).map(Number));
      expect(logOf(slave.store, from, end).equals(logOf(master.store, from, end))).toBe(true);
    },
    LIMIT_MS,
  );
});
