import { RemotingClient } from '@batonmq/remoting';
import { World, type SimMachine } from '@batonmq/simulator';
import { ClassicReplication, type ClassicOptions, type ReplicationOutcome } from '../src';
import { FileLog } from './world/file-log';

const OPTIONS: ClassicOptions = {
  haBindAddress: '0.0.0.0',
  haListenPort: 10912,
  haTransferBatchSize: 32768,
  haFlowControlEnable: false,
  maxHaTransferByteInSecond: 100 << 20,
  haSendHeartbeatInterval: 5000,
  haHousekeepingInterval: 20_000,
  slaveTimeout: 3000,
  inSyncReplicas: 1,
  minInSyncReplicas: 1,
  enableAutoInSyncReplicas: false,
  haMaxGapNotInSync: 256 << 20,
  brokerAddr: '',
  haServerAddr: '',
  brokerRole: 'ASYNC_MASTER',
  brokerId: 0,
};

class Node {
  log!: FileLog;
  service!: ClassicReplication;
  heard: string[] = [];

  constructor(
    readonly machine: SimMachine,
    private readonly options: Partial<ClassicOptions>,
  ) {}

  async boot(): Promise<void> {
    const host = this.machine.boot();
    const { address } = this.machine;
    this.log = new FileLog(host, '/store');
    const addresses = { brokerAddr: `${address}:10911`, haServerAddr: `${address}:10912` };
    this.service = new ClassicReplication(
      host,
      { ...OPTIONS, ...addresses, ...this.options },
      this.log,
      new RemotingClient(host),
    );
    this.service.setRoleListener({
      identified: (id) => this.heard.push(`id ${id}`),
      becomeMaster: async (epoch) => void this.heard.push(`master ${epoch}`),
      becomeSlave: async (id, address) => void this.heard.push(`slave of ${id} ${address}`.trim()),
    });
    await this.service.start();
  }
}

/** A master and its slaves, which have learnt of it from a name server. */
class Pair {
  readonly world: World;
  readonly master: Node;
  readonly slaves: Node[];

  constructor(seed: number, master: Partial<ClassicOptions> = {}, slaves = 1) {
    this.world = new World({ seed });
    this.master = new Node(this.world.machine('m', { address: '10.1.0.1' }), master);
    this.slaves = Array.from({ length: slaves }, (_, i) => {
      const machine = this.world.machine(`s${i + 1}`, { address: `10.1.0.${i + 2}` });
      return new Node(machine, { brokerRole: 'SLAVE', brokerId: i + 1 });
    });
  }

  async form(): Promise<void> {
    void this.master.boot();
    for (const slave of this.slaves) await this.bootSlave(slave);
  }
  async bootSlave(slave: Node): Promise<void> {
    void slave.boot();
    await this.until('it knows its id', () => slave.service.state().role === 'none' && slave.heard.length > 1);
    slave.service.setHaAddress('10.1.0.1:10912', '10.1.0.1:10911');
    await this.until('it follows', () => slave.service.state().transferring);
  }
  async until(what: string, condition: () => boolean, limitMs = 10_000): Promise<void> {
    if (condition() || (await this.world.run(limitMs, condition))) return;
    throw new Error(`not within ${limitMs} ms: ${what}\n${this.world.trace.slice(-20).join('\n')}`);
  }
  async put(text: string): Promise<ReplicationOutcome> {
    expect(this.master.service.canAccept()).toBe('ok');
    let outcome: ReplicationOutcome | undefined;
    this.master.service.onReplicated(this.master.log.put(text), (said) => {
      outcome = said;
    });
    await this.until('an outcome', () => outcome !== undefined);
    return outcome as ReplicationOutcome;
  }
  level(): Promise<void> {
    const texts = (node: Node): string => node.log.texts().join();
    return this.until('all logs are identical', () => this.slaves.every((one) => texts(one) === texts(this.master)));
  }
}

it('master and slave have their roles by configuration, and one log', async () => {
  const pair = new Pair(1, {}, 2);
  await pair.form();
  for (let i = 0; i < 300; i++) expect(await pair.put(`${'x'.repeat(i * 3)} ${i}`)).toBe('ok');
  await pair.level();
  expect(pair.master.heard).toEqual(['id 0', 'master 0']);
  expect(pair.slaves[1]?.heard).toEqual(['id 2', 'slave of -1', 'slave of 0 10.1.0.1:10911']);
  const [slave] = pair.slaves as [Node, Node];
  expect(slave.service.canAccept()).toBe('not-master');
  expect(slave.service.state()).toMatchObject({ role: 'slave', brokerControllerId: 1, masterBrokerId: 0 });
  const info = JSON.parse(pair.master.service.runtimeInfo().toString()) as Record<string, unknown>;
  expect(info).toMatchObject({ master: true, inSyncSlaveNums: 2 });
});

it('with access control, only allowlisted slaves receive the log', async () => {
  const pair = new Pair(3);
  await pair.form();
  const [slave] = pair.slaves as [Node];
  await pair.put('for both');
  await pair.level();
  slave.machine.kill();
  pair.master.service.trustOnly(() => false);
  void slave.boot();
  await pair.until('it knows its id', () => slave.heard.length > 1);
  slave.service.setHaAddress('10.1.0.1:10912', '10.1.0.1:10911');
  await pair.put('not for him');
  const told = (): boolean => pair.world.trace.some((line) => line.includes('add its address to haTrustedAddresses'));
  await pair.until('the master logs it', told);
  expect(slave.log.texts()).toEqual(['for both']);
  pair.master.service.trustOnly((remote) => remote.startsWith('10.1.0.2:'));
  await pair.level();
});

describe('enableAutoInSyncReplicas', () => {
  const keys = { brokerRole: 'SYNC_MASTER', inSyncReplicas: 2, enableAutoInSyncReplicas: true } as const;

  it('waits for a slave only while it is connected', async () => {
    const pair = new Pair(2, keys);
    await pair.form();
    const [slave] = pair.slaves as [Node];
    slave.machine.kill();
    expect(await pair.put('here only')).toBe('ok');
    slave.heard = [];
    await pair.bootSlave(slave);
    expect(await pair.put('on both')).toBe('ok');
    expect(slave.log.texts()).toEqual(['here only', 'on both']);
  });

  it('stops waiting for a slave that lags by haMaxGapNotInSync', async () => {
    const pair = new Pair(2, { ...keys, haMaxGapNotInSync: 1000 });
    await pair.form();
    pair.slaves[0]?.machine.crash({ silent: true });
    expect([await pair.put('small'), await pair.put('x'.repeat(1000))]).toEqual(['timeout', 'ok']);
  });

  it('rejects sends below minInSyncReplicas', async () => {
    const pair = new Pair(2, { ...keys, inSyncReplicas: 3, minInSyncReplicas: 2 });
    await pair.form();
    expect(await pair.put('on both')).toBe('ok');
    pair.slaves[0]?.machine.kill();
    await pair.until('sends are rejected', () => pair.master.service.canAccept() === 'not-enough-in-sync');
  });
});

it('SYNC_MASTER waits for inSyncReplicas brokers, and reports when they are missing', async () => {
  const pair = new Pair(2, { brokerRole: 'SYNC_MASTER', inSyncReplicas: 2 });
  await pair.form();
  expect(await pair.put('on both')).toBe('ok');
  expect(pair.slaves[0]?.log.texts()).toEqual(['on both']);
  pair.slaves[0]?.machine.kill();
  const beganMs = pair.world.now();
  expect(await pair.put('here only')).toBe('timeout');
  expect(pair.world.now() - beganMs).toBeLessThan(3200);
  await pair.bootSlave(pair.slaves[0] as Node);
  expect(await pair.put('on both again')).toBe('ok');
});

it('a slave resumes after any restart, and a new slave receives the whole log', async () => {
  const pair = new Pair(3, {}, 2);
  const [first, second] = pair.slaves as [Node, Node];
  void pair.master.boot();
  await pair.bootSlave(first);
  for (let round = 0; round < 5; round++) {
    for (let i = 0; i < 40; i++) pair.master.log.put(`${round} ${i} ${'y'.repeat(3000)}`);
    await pair.world.run(round);
    first.machine.kill();
    first.heard = [];
    await pair.bootSlave(first);
  }
  await pair.bootSlave(second);
  await pair.level();
});

it('a slave that is ahead of its master is rejected and keeps its data', async () => {
  const pair = new Pair(4);
  const [slave] = pair.slaves as [Node];
  void slave.boot();
  slave.log.put('of another time');
  slave.log.put('when it was master');
  void pair.master.boot();
  pair.master.log.put('new');
  await pair.world.run(100);
  slave.service.setHaAddress('10.1.0.1:10912', '10.1.0.1:10911');
  const told = (): boolean => pair.world.trace.some((line) => line.includes('the slave is ahead of this master'));
  await pair.until('the master logs it', told);
  await pair.world.run(3000);
  expect(slave.log.texts()).toEqual(['of another time', 'when it was master']);
});

it('rejects a slave without an id', () => {
  const host = new World({ seed: 1 }).machine('x').boot();
  const make = (options: Partial<ClassicOptions>) => () =>
    new ClassicReplication(host, { ...OPTIONS, ...options }, new FileLog(host, '/store'), new RemotingClient(host));
  expect(make({ brokerRole: 'SLAVE' })).toThrow(expect.objectContaining({ code: 'HA_ROLE' }));
  expect(make({ brokerId: 1 })).not.toThrow();
});

describe('flow control', () => {
  const limited = { haFlowControlEnable: true, maxHaTransferByteInSecond: 100_000 };
  const sync = { ...limited, brokerRole: 'SYNC_MASTER', inSyncReplicas: 2, haMaxGapNotInSync: 1000 } as const;
  const backlog = 'x'.repeat(500_000);

  /** @returns the bytes that the last slave copies in the second after it connects to a master with `backlog` */
  async function copiedInOneSecond(pair: Pair): Promise<number> {
    const last = pair.slaves.at(-1) as Node;
    void pair.master.boot();
    for (const slave of pair.slaves.slice(0, -1)) await pair.bootSlave(slave);
    await pair.until('it is master', () => pair.master.service.state().role === 'master');
    await pair.world.run(100);
    pair.master.log.put(backlog);
    await pair.world.run(500);
    await pair.bootSlave(last);
    await pair.world.run(1000);
    return last.log.maxOffset();
  }

  it.each([
    ['an ASYNC_MASTER', limited, 1],
    ['a SYNC_MASTER with another slave in sync', sync, 2],
  ])('limits the backlog of %s, but not its new writes', async (_, keys, slaves) => {
    const pair = new Pair(1, keys, slaves);
    expect(Math.abs((await copiedInOneSecond(pair)) - 100_000)).toBeLessThan(10_000);
    for (let second = 1; second <= 5; second++) {
      expect(await pair.put(backlog)).toBe('ok');
      await pair.world.run(1000);
    }
    for (const slave of pair.slaves) expect(slave.log.maxOffset()).toBe(pair.master.log.maxOffset());
  });

  it.each([
    ['by default', { ...limited, haFlowControlEnable: false }, 1],
    ['the only slave of a SYNC_MASTER', sync, 1],
    ['a slave that is in sync with a SYNC_MASTER', { ...sync, haMaxGapNotInSync: 1 << 20 }, 2],
  ])('does not limit %s', async (_, keys, slaves) => {
    expect(await copiedInOneSecond(new Pair(1, keys, slaves))).toBeGreaterThan(backlog.length);
  });
});
