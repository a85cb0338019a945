import { chmodSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Consumer } from '@batonmq/client';
import { freePorts, silentLog } from '@batonmq/host';
import { startBroker, startNameServer, type EmbeddedServer } from './servers';

const hasPermissions = process.platform !== 'win32' && process.getuid?.() !== 0;
let directory = '';

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'read-only-'));
});
afterEach(() => rmSync(directory, { recursive: true }));

function readOnlyDirectory(name: string): string {
  const path = join(directory, name);
  mkdirSync(path, { recursive: true });
  chmodSync(path, 0o555);
  return path;
}

const expectFailure = (starting: Promise<EmbeddedServer>, path: string): Promise<void> =>
  expect(starting.then((server) => server.stop())).rejects.toMatchObject({
    code: 'FILE_IO',
    message: expect.stringContaining(path),
  });

(hasPermissions ? describe : describe.skip)('without write permission (needs a POSIX user other than root)', () => {
  it.each([
    '',
    'commitlog',
    'consumequeue',
    'consumequeue/orders/0',
    'index',
    'checksums',
    'config',
    'config/state',
    'compaction',
  ])('a broker does not start: store/%s', async (name) => {
    const path = readOnlyDirectory(join('store', name));
    await expectFailure(startBroker({ directory, port: 0, log: silentLog }), path);
  });

  it.each(['storePathCommitLog', 'storePathEpochFile', 'storePathBrokerIdentity'])(
    'a replica does not start: %s',
    async (key) => {
      const path = readOnlyDirectory('elsewhere');
      const config = { [key]: join(path, 'new') };
      await expectFailure(
        startBroker({
          directory,
          port: 0,
          log: silentLog,
          controllers: '127.0.0.1:1',
          nameServers: '127.0.0.1:1',
          config,
        }),
        path,
      );
    },
  );

  it('a controller does not start, although it would first wait for its peers', async () => {
    const path = readOnlyDirectory('namesrv/controller/raft-n0');
    const ports = await freePorts(3);
    const peers = Object.fromEntries(ports.map((port, index) => [`n${index}`, `127.0.0.1:${port}`]));
    await expectFailure(startNameServer({ directory, port: 0, log: silentLog, controller: { id: 'n0', peers } }), path);
  });

  it('a broadcast consumer is constructed, but does not start', async () => {
    const offsetFile = join(readOnlyDirectory('offsets'), 'new', 'file');
    const options = { nameServers: '127.0.0.1:1', group: 'g', topic: 't', broadcast: true, offsetFile };
    const consumer = new Consumer(options, () => {});
    await expect(consumer.start()).rejects.toThrow('cannot write the offsetFile');
  });

  it('a name server starts with a warning', async () => {
    readOnlyDirectory('namesrv');
    const warn = jest.fn();
    const server = await startNameServer({ directory, port: 0, log: { ...silentLog, warn } });
    await server.stop();
    expect(warn).toHaveBeenCalledWith(expect.anything(), expect.stringContaining('kvConfigPath is read-only'));
  });

  it('a broker starts if only its configuration file and foreign directories are read-only', async () => {
    for (const parent of ['store', 'store/commitlog', 'store/consumequeue']) readOnlyDirectory(`${parent}/lost+found`);
    const brokerConfigPath = join(directory, 'store/broker.conf');
    writeFileSync(brokerConfigPath, '', { mode: 0o444 });
    await using broker = await startBroker({ directory, port: 0, log: silentLog, config: { brokerConfigPath } });
    expect(broker.address).toMatch(/^127\.0\.0\.1:/);
  });
});
