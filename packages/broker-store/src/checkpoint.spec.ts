import { ObservedMachine, SYNC_MS } from '../test/observed-machine';
import { Checkpoint } from './checkpoint';

const PATH = '/checkpoint';
const DURABLE_END_POSITION = 264;
const VALUES = {
  logTimestamp: 9000,
  queuesTimestamp: 8000,
  indexTimestamp: 7000,
  masterFlushedOffset: 600,
  confirmOffset: 500,
  durableEnd: 400,
  logStart: 100,
  scrubbedTo: 200,
};
let node: ObservedMachine;
let checkpoint: Checkpoint;

function loaded(): Checkpoint {
  const found = new Checkpoint(node.host, PATH);
  found.load();
  return found;
}

beforeEach(async () => {
  node = new ObservedMachine();
  checkpoint = Object.assign(loaded(), VALUES);
  await node.finish(checkpoint.save());
  node.files.syncDir('/');
});

it('keeps all saved values through a power loss, in a file of the size that RocketMQ maps', () => {
  node.losePower();

  expect(loaded()).toMatchObject(VALUES);
  expect(node.files.stat(PATH)?.bytes).toBe(4096);
});

it('ignores the marks of the log if their checksum is wrong', () => {
  node.overwrite(PATH, DURABLE_END_POSITION, Buffer.from([1]));

  expect(loaded()).toMatchObject({ durableEnd: 0, logStart: 0, confirmOffset: VALUES.confirmOffset });
});

it('does not write unchanged values again', async () => {
  node.events = [];

  checkpoint.writeConfirmOffset(VALUES.confirmOffset);
  await node.finish(checkpoint.save());

  expect(node.events).toEqual([]);
});

it.each([
  ['save', () => Object.assign(checkpoint, { logStart: 300 }).save()],
  ['raiseLogStart', () => checkpoint.raiseLogStart(300)],
])('writes the same values again after a failed %s', async (_name, write) => {
  node.disk.failSyncs();
  await expect(node.finish(write())).rejects.toMatchObject({ code: 'FILE_IO' });
  node.disk.heal();

  await node.finish(checkpoint.save());
  node.losePower();

  expect(loaded().logStart).toBe(300);
});

it('does not report values as saved while an earlier save is still syncing them', async () => {
  node.holdSyncs(PATH);
  checkpoint.durableEnd = 0;
  await node.settles(checkpoint.save());

  expect(await node.settles(checkpoint.save())).toBe(false);
});

it('keeps a written confirm offset through a kill', () => {
  checkpoint.writeConfirmOffset(550);
  node.kill();

  expect(loaded()).toMatchObject({ ...VALUES, confirmOffset: 550 });
});

it('overwrites a written confirm offset that has returned to its saved value', async () => {
  checkpoint.writeConfirmOffset(550);

  checkpoint.confirmOffset = VALUES.confirmOffset;
  await node.finish(checkpoint.save());

  expect(loaded().confirmOffset).toBe(VALUES.confirmOffset);
});

describe('the confirm offset on disk', () => {
  it('is unknown after a load', () => {
    expect(loaded().mayExceed(Number.MAX_SAFE_INTEGER)).toBe(true);
  });

  it('may be the highest one that was written, until a lower one is synced', async () => {
    checkpoint.writeConfirmOffset(550);
    checkpoint.writeConfirmOffset(450);
    const release = node.holdSyncs(PATH);
    await node.settles(checkpoint.save());
    expect(checkpoint.mayExceed(549)).toBe(true);

    release();
    await node.pass();

    expect([checkpoint.mayExceed(449), checkpoint.mayExceed(450)]).toEqual([true, false]);
  });

  it('may be one whose save is still syncing', async () => {
    checkpoint.confirmOffset = 550;
    node.holdSyncs(PATH);

    await node.settles(checkpoint.save());

    expect(checkpoint.mayExceed(549)).toBe(true);
  });

  it('may be one that was written during a sync', async () => {
    checkpoint.confirmOffset = 450;
    const saved = checkpoint.save();
    await node.pass(SYNC_MS / 2);

    checkpoint.writeConfirmOffset(550);
    await node.finish(saved);

    expect(checkpoint.mayExceed(549)).toBe(true);
  });
});

describe('a raised log start', () => {
  it('is durable at once', async () => {
    await node.finish(checkpoint.raiseLogStart(300));
    node.losePower();

    expect(loaded()).toMatchObject({ ...VALUES, logStart: 300 });
  });

  it('is not undone by a concurrent save', async () => {
    await node.finish(Promise.all([checkpoint.raiseLogStart(300), checkpoint.save()]));

    expect(loaded().logStart).toBe(300);
  });
});

it.each([
  { before: [9, 7], isChanged: true, after: [8, 7] },
  { before: [7, 9], isChanged: true, after: [7, 8] },
  { before: [8, 8], isChanged: false, after: [8, 8] },
])('caps the timestamps $before at 8', ({ before: [logTimestamp, queuesTimestamp], isChanged, after }) => {
  Object.assign(checkpoint, { logTimestamp, queuesTimestamp });

  expect(checkpoint.lowerTimestamps(8)).toBe(isChanged);
  expect([checkpoint.logTimestamp, checkpoint.queuesTimestamp]).toEqual(after);
});

it('lowers the durable end mark, but never raises it', () => {
  const changes = [401, 400, 399].map((offset) => checkpoint.lowerDurableEnd(offset));

  expect(changes).toEqual([false, false, true]);
  expect(checkpoint.durableEnd).toBe(399);
});

it.each(['logTimestamp', 'queuesTimestamp'] as const)('trusts only what is 3 s older than %s', (field) => {
  checkpoint[field] = 5000;

  expect(checkpoint.safeTimestamp).toBe(2000);
});
