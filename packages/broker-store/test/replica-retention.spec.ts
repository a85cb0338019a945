import { FILE, LOG, ObservedStore, PERIOD_MS, RECORD, REPLICA, logFile } from './observed-store';

const HOUR_MS = 3_600_000;
const FIRST_PASS_MS = 60_000;
/** Disk usages in percent. */
const LOW = 80;
const FORCED = 87;

/** A store whose five files were begun an hour apart, the last one just now. */
async function hourlyFiles(fileReservedTime: number): Promise<ObservedStore> {
  const node = await ObservedStore.with('', { fileReservedTime });
  node.machine.shiftWallClock(-5 * HOUR_MS);
  for (const letters of ['abc', 'def', 'ghi', 'jkl', 'm']) {
    node.machine.shiftWallClock(HOUR_MS);
    await node.send(letters);
  }
  return node;
}

describe('a slave that copies an expired backlog', () => {
  let slave: ObservedStore;

  async function copyBacklog(masterStart: number): Promise<void> {
    const master = await hourlyFiles(1);
    for (let start = 0; start < 4 * FILE; start += FILE) {
      slave.copy(master, start + FILE);
      await slave.confirm();
      await slave.settles(slave.store.log.copiedBacklog(start, masterStart));
    }
    await slave.pass();
  }

  beforeEach(async () => {
    slave = await ObservedStore.with('', { ...REPLICA, fileReservedTime: 1.5 });
  });

  it('lets each file expire with its original', async () => {
    await copyBacklog(0);

    await slave.finish(slave.store.deleteExpired());

    expect(slave.logFiles()).toEqual([2, 3]);
  });

  it('leaves old backups to a later pass, because its clock may not be set yet', async () => {
    const backup = `${LOG}/discarded/${slave.host.clock.wallMs() - 100 * HOUR_MS}`;
    slave.files.makeDirs(`${backup}/commitlog`);
    slave.useDisk(() => LOW);

    await copyBacklog(FILE);
    expect(slave.exists(backup)).toBe(true);

    await slave.finish(slave.store.deleteExpired());
    expect(slave.exists(backup)).toBe(false);
  });

  it.each([
    { masterStart: 0, percent: LOW, left: [0, 1, 2, 3] },
    { masterStart: FILE, percent: LOW, left: [1, 2, 3] },
    { masterStart: 3 * FILE, percent: LOW, left: [2, 3] },
    { masterStart: 0, percent: FORCED, left: [3] },
  ])('keeps the files that its master has, unless cleaning is forced: %j', async ({ masterStart, percent, left }) => {
    slave.useDisk(() => percent);

    await copyBacklog(masterStart);

    expect(slave.logFiles()).toEqual(left);
  });

  it('keeps them in periodic passes too, until the copy has paused for 10 s', async () => {
    slave.useDisk(() => LOW);
    slave.machine.freeze(FIRST_PASS_MS - PERIOD_MS);
    await slave.pass(FIRST_PASS_MS - PERIOD_MS);

    await copyBacklog(0);
    await slave.pass(PERIOD_MS);
    expect(slave.logFiles()).toEqual([0, 1, 2, 3]);

    await slave.pass(slave.store.options.cleanResourceInterval);
    expect(slave.logFiles()).toEqual([2, 3]);
  });
});

describe('the comparison with the log of another replica', () => {
  it.each([
    { logStart: 0, missingFrom: undefined },
    { logStart: FILE, missingFrom: FILE },
    { logStart: 4 * FILE, missingFrom: 2 * FILE },
  ])('finds the unexpired files that it lacks: %j', async ({ logStart, missingFrom }) => {
    const node = await hourlyFiles(1.5);

    expect(await node.finish(node.store.findMissingFiles(logStart))).toBe(missingFrom);
  });

  it('tolerates no missing file if this log is complete', async () => {
    const node = await hourlyFiles(72);

    expect(await node.finish(node.store.findMissingFiles(FILE))).toBe(0);
  });

  it.each([
    { hours: 72, percent: 84, logStart: 3 * FILE, missingFrom: undefined },
    { hours: 72, percent: 84, logStart: 4 * FILE, missingFrom: FILE },
    { hours: 72, percent: 85, logStart: 4 * FILE, missingFrom: undefined },
    { hours: 2.5, percent: 85, logStart: 2 * FILE, missingFrom: FILE },
  ])(
    'tolerates a few if this log has lost unexpired files too: %j',
    async ({ hours, percent, logStart, missingFrom }) => {
      const node = await hourlyFiles(hours);
      node.store.log.holdForSlaves(() => FILE);
      node.useDisk(() => FORCED);
      await node.finish(node.store.deleteExpired());

      node.useDisk(() => percent);

      expect(await node.finish(node.store.findMissingFiles(logStart))).toBe(missingFrom);
    },
  );
});

it('reports where its unexpired files begin, although a hold keeps older ones', async () => {
  const node = await hourlyFiles(1.5);
  node.store.log.holdForSlaves(() => 0);

  await node.finish(node.store.deleteExpired());

  expect(node.store.log.condition().unexpiredStart).toBe(2 * FILE);
});

it('gives a new replica the offsets of the queues whose records have expired, durably', async () => {
  const master = await ObservedStore.with('abc');
  await master.send('d', { topic: 'U' });
  const slave = await ObservedStore.with('', REPLICA);
  slave.store.log.append(FILE, master.store.log.read(FILE, RECORD) as Buffer);
  await slave.send('');
  const reported = { [Symbol.iterator]: () => master.store.queueEndsBelow(FILE) };
  const ends = Array.from(reported).filter((end) => end !== undefined);

  await slave.finish(slave.store.restoreQueueEnds(ends));
  await slave.restart('power loss');

  expect(ends).toMatchObject([{ topic: 'T', maxOffset: 3 }]);
  expect(slave.put('e').queueOffset).toBe(3);
});

it('lets the holds finish their scans before it reports the lowest held offset', async () => {
  const node = await ObservedStore.with('');
  const refresh = jest.fn(() => false).mockReturnValueOnce(true);
  const release = node.store.retention.hold({ name: 'scan', offset: () => RECORD, refresh });
  node.store.retention.hold({ name: 'other', offset: () => FILE });

  expect(node.store.log.loadHeldOffset()).toBeDefined();
  expect(node.store.log.loadHeldOffset()).toBeUndefined();
  expect(node.store.log.heldOffset()).toBe(RECORD);

  release();
  expect(node.store.log.heldOffset()).toBe(FILE);
});

it('does not date a file from the future by an empty one that was created in advance', async () => {
  const slave = await ObservedStore.with('', { ...REPLICA, fileReservedTime: 1 });
  slave.copy(await ObservedStore.with('abcd'), FILE);
  await slave.confirm();
  await slave.end('stop');
  slave.files.replace(logFile(1), Buffer.alloc(FILE));
  await slave.open();
  slave.files.setModified(logFile(0), slave.host.clock.wallMs() + HOUR_MS);
  slave.files.setModified(logFile(1), slave.host.clock.wallMs() - 2 * HOUR_MS);

  expect(await slave.finish(slave.store.deleteExpired())).toEqual({ deletedFiles: 0 });
  expect(slave.logFiles()).toEqual([0, 1]);
});
