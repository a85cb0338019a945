import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Producer } from '@batonmq/client';
import { startCluster, type LiveCluster } from '@batonmq/testing';
import { mqadmin } from './command-line';
import { virtual } from './virtual-machine';

jest.mock('@batonmq/host', () => ({
  ...jest.requireActual<object>('@batonmq/host'),
  nodeHost: () => virtual.host,
  freePorts: async (count: number) => virtual.freePorts(count),
}));

const LIMIT_MS = 120_000;
const GROUP = 'broker-a';

describe('mqadmin against running controllers and brokers', () => {
  let mq: LiveCluster;
  let directory: string;
  const run = async (...argv: string[]): Promise<string> => {
    const { code, out, error } = await mqadmin(...argv, '-n', mq.nameServers);
    return `${out}${error}exit ${code}`;
  };
  const json = async (...argv: string[]): Promise<Record<string, unknown>> => {
    const { code, out, error } = await mqadmin(...argv, '-n', mq.nameServers, '--json');
    if (code > 1) throw new Error(`${argv.join(' ')} ended with ${code}: ${error}${out}`);
    return JSON.parse(out) as Record<string, unknown>;
  };
  const controllers = (): readonly string[] => ['-a', mq.controllers];
  const until = async (what: string, condition: () => Promise<boolean>): Promise<void> => {
    const end = virtual.host.clock.monotonicMs() + LIMIT_MS;
    while (!(await condition().catch(() => false))) {
      if (virtual.host.clock.monotonicMs() > end) throw new Error(`not in time: ${what}`);
      await virtual.sleep(20);
    }
  };
  const addressOf = (name: string): string => mq.node(name).address;

  beforeAll(
    virtual.run(async () => {
      directory = mkdtempSync(join(tmpdir(), 'batonmq-mqadmin-'));
      mq = await startCluster({
        controllers: 3,
        brokers: 2,
        nameServers: 2,
        directory: join(directory, 'brokers'),
        // Otherwise a broker with messages that the new master lacks does not rejoin.
        brokerProperties: { haTruncateBelowConfirm: 'true' },
      });
      await mq.createTopic('orders', 1);
    }),
  );
  afterAll(
    virtual.run(async () => {
      await mq?.stop();
      rmSync(directory, { recursive: true, force: true });
    }),
  );

  it(
    'removes a controller and adds it again',
    virtual.run(async () => {
      const peers = async (): Promise<string[]> =>
        (await json('getControllerMetaData', ...controllers()))['peers'] as string[];
      expect(await run('removeControllerPeer', ...controllers(), '-i', 'n9', '-y')).toMatch(/is not among[^]*exit 0$/);
      expect(await run('removeControllerPeer', ...controllers(), '-i', 'n2', '--dry-run')).toMatch(
        /^would remove .*n2/,
      );
      expect(await peers()).toHaveLength(3);
      expect(await run('removeControllerPeer', ...controllers(), '-i', 'n2', '-y')).toMatch(
        /no longer a member\nexit 0$/,
      );
      // If it was the leader, the others must elect a new one first.
      await until('the others go on', async () => (await peers()).length === 2);
      expect(await peers()).toEqual([expect.stringMatching(/^n0:/), expect.stringMatching(/^n1:/)]);
      const address = addressOf('controller-3');
      expect(await run('addControllerPeer', ...controllers(), '-i', 'n2', '-p', 'nowhere')).toMatch(/exit 1$/);
      expect(await run('addControllerPeer', ...controllers(), '-i', 'n2', '-p', address)).toMatch(/learner[^]*exit 0$/);
      expect(await peers()).toHaveLength(3);
      // It is a voter now, so the group tolerates the loss of another one.
      await until('it has a vote', async () =>
        (await run('isSafeToStop', addressOf('controller-1'), ...controllers())).endsWith('exit 0'),
      );
    }),
  );

  it(
    'discovers the controllers',
    virtual.run(async () => {
      expect(await run('getControllerMetaData')).toMatch(/^#ControllerLeaderAddress\t127\.0\.0\.1:\d+$/m);
      expect(Object.keys(await json('getControllerConfig'))).toEqual(mq.controllers.split(';'));
    }),
  );

  it(
    'reports what is safe to stop, with exit codes',
    virtual.run(async () => {
      const safe = /can be stopped\nexit 0$/;
      const unsafe = /exit 1$/;
      for (const name of ['broker-1', 'broker-2', 'controller-1', 'namesrv-1']) {
        expect([name, await run('isSafeToStop', addressOf(name))]).toEqual([name, expect.stringMatching(safe)]);
      }
      await mq.kill('controller-2');
      expect(await run('isSafeToStop', addressOf('controller-1'))).toMatch(/^quorum: 1 of 3 .* needs 2\nexit 1$/);
      await mq.kill('namesrv-2');
      expect(await run('isSafeToStop', addressOf('namesrv-1'))).toMatch(/^routes: /);
      const master = await mq.master();
      const slave = mq.nodes.find(({ name }) => name.startsWith('broker') && name !== master.name)?.name ?? '';
      await mq.kill(slave);
      await until('the master is alone', async () => unsafe.test(await run('isSafeToStop', master.address)));
      expect(await run('isSafeToStop', master.address)).toMatch(/^last-in-sync: no other live replica of broker-a/);
      expect(await run('isSafeToStop', addressOf(slave))).toMatch(/exit 4$/);
      expect(await run('isSafeToStop')).toMatch(/exit 2$/);
      for (const name of [slave, 'controller-2', 'namesrv-2']) await mq.restart(name);
      await mq.waitForSync();
    }),
  );

  it(
    'saves and restores the controller state',
    virtual.run(async () => {
      const file = join(directory, 'state.json');
      const state = async (): Promise<unknown> => (await json('getSyncStateSet', ...controllers(), '-b', GROUP))[GROUP];
      const before = (await state()) as { masterBrokerId: number; masterEpoch: number };
      expect(await run('saveControllerState', ...controllers(), '-f', file)).toMatch(/exit 0$/);
      expect(await run('restoreControllerState', ...controllers(), '-f', file, '-y')).toMatch(/restored 0 groups/);
      expect(await run('restoreControllerState', ...controllers(), '-f', `${file}x`, '-y')).toMatch(/cannot be read/);
      expect(
        await run('cleanBrokerMetadata', ...controllers(), '-bn', GROUP, '-c', 'DefaultCluster', '-l', '-y'),
      ).toMatch(/exit 0$/);
      expect(await run('restoreControllerState', ...controllers(), '-f', file, '--overwrite', '-y')).toMatch(
        /restored 1 groups\nexit 0$/,
      );
      await mq.waitForSync();
      const after = (await state()) as typeof before;
      expect(after.masterBrokerId).toBe(before.masterBrokerId);
      expect(after.masterEpoch).toBeGreaterThan(before.masterEpoch);
    }),
  );

  it(
    'previews the data loss of an unclean election',
    virtual.run(async () => {
      const master = await mq.master();
      const other = mq.nodes.find(({ name }) => name.startsWith('broker') && name !== master.name);
      const idOf = async (address: string): Promise<string> => {
        const group = await mq.admin.replicaGroup(GROUP);
        const all = [...(group?.inSync ?? []), ...(group?.notInSync ?? [])];
        return String(all.find(({ brokerAddress }) => brokerAddress === address)?.brokerId);
      };
      const id = await idOf(other?.address ?? '');
      await mq.kill(other?.name ?? '');
      await until('the master is alone', async () => (await mq.admin.replicaGroup(GROUP))?.inSync.length === 1);
      const producer = new Producer({ nameServers: mq.nameServers, group: 'shop' });
      for (const body of ['1', '2', '3']) await producer.send({ topic: 'orders', body });
      await producer.stop();
      const heard = async (): Promise<number> => (await mq.admin.controllers.previewElection(GROUP)).highestOffset;
      const { maxOffset } = await mq.admin.brokers.epochs(master.address);
      await until('the controllers have heard of the messages', async () => (await heard()) >= maxOffset);
      await mq.kill(master.name);
      await mq.restart(other?.name ?? '');
      const elect = ['electMaster', ...controllers(), '-b', id, '-bn', GROUP, '-c', 'DefaultCluster'];
      const preview = ['electMaster', ...controllers(), '-bn', GROUP, '--unclean', '--preview'];
      await until('it lives', async () => /true +false .* unclean$/m.test(await run(...preview)));
      expect(await run(...preview)).toMatch(/at least the last \d+ bytes are only on replicas that are down/);
      expect(await run('electMaster', ...controllers(), '-bn', GROUP, '-y')).toMatch(/exit 2$/);
      expect(await run(...elect, '-y')).toMatch(/exit 1$/);
      expect(await run(...elect, '--unclean', '--dry-run')).toMatch(/^would make .*; [1-9]\d* bytes/);
      expect(await run(...elect, '--unclean', '-y')).toMatch(/exit 0$/);
      expect((await mq.master()).name).toBe(other?.name);
      expect(await mq.messages('orders')).toEqual([]);

      // The old master returns and saves its extra messages before truncating.
      await mq.restart(master.name);
      await mq.waitForSync();
      const store = join(directory, 'brokers', master.name);
      const file = join(directory, 'lost.jsonl');
      expect(await run('exportTruncatedMessages', store, '-t', 'orders', '--missing', '-f', file)).toMatch(
        /^3 messages/,
      );
      const lost = readFileSync(file, 'utf8').trim().split('\n');
      expect(lost.map((line) => (JSON.parse(line) as { body: string }).body)).toEqual(['1', '2', '3']);
      expect(await run('importMessages', '-t', 'orders', '-f', file)).toMatch(/^3 messages imported/);
      expect(await run('exportTruncatedMessages', store, '--missing', '-f', file, '--overwrite')).toMatch(
        /^0 messages/,
      );
      expect(await run('exportTruncatedMessages', join(directory, 'nowhere'))).toMatch(/exit 3$/);
      expect(await run('exportTruncatedMessages', directory)).toMatch(/no store in [^]*exit 3$/);
    }),
  );
});
