import { readFileSync, readdirSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { nodeHost, silentLog } from '@batonmq/host';
import { FORMAT_VERSION } from '@batonmq/host/internals';
import { systemMarkOf } from '../src/format/system-mark';
import { exportLmqs, inspectStore } from '../src/index';
import { Fixture, message, removeTempRoots, tempRoot } from './store-fixture';

afterAll(removeTempRoots);

const NEWER = FORMAT_VERSION + 1;
const SLAVE = { enableControllerMode: true };
const UNKNOWN = { code: 'FORMAT_UNKNOWN' };

const recordOf = (format: number) => message('T', 0, 'x', { preparedTransactionOffset: systemMarkOf(format) });
const asLaterRelease = ({ store }: Fixture): void => void Object.assign(store.format, { known: NEWER });
const formatFiles = (root: string): string[] => readdirSync(root).filter((name) => name.startsWith('batonmq-format'));

const contentsOf = (root: string) =>
  readdirSync(root, { recursive: true, encoding: 'utf8' }).map((name) => {
    const stat = statSync(join(root, name));
    return [name, stat.mtimeMs, stat.isFile() && readFileSync(join(root, name), 'latin1')];
  });

it('refuses a store with a newer format, and changes nothing in it', async () => {
  const later = await Fixture.open(tempRoot());
  const { root } = later;
  await later.put(recordOf(NEWER));
  await later.store.stop();
  const before = contentsOf(root);
  const host = nodeHost(silentLog);
  await expect(Fixture.open(root)).rejects.toMatchObject(UNKNOWN);
  await expect(exportLmqs(host, root)).rejects.toMatchObject(UNKNOWN);
  expect(() => inspectStore(host, root)).toThrow(`has format ${NEWER}`);
  expect(contentsOf(root)).toEqual(before);
});

it('keeps the number under a later release that writes nothing new', async () => {
  const later = await Fixture.open(tempRoot());
  asLaterRelease(later);
  await later.put(recordOf(1));
  await later.store.stop();
  expect(formatFiles(later.root)).toEqual(['batonmq-format-1']);
});

it('opens a store without a number, whatever else is in its directory', async () => {
  const first = await Fixture.open(tempRoot());
  const end = await first.put(message('T', 0, 'x'));
  await first.store.stop();
  rmSync(join(first.root, 'batonmq-format-1'));
  // The temporary file of a number that never became durable.
  writeFileSync(join(first.root, `batonmq-format-${NEWER}.new`), '');
  const { store } = await Fixture.open(first.root);
  expect([store.log.maxOffset(), store.format.written]).toEqual([end, 1]);
  await store.stop();
});

it('writes no record whose format it has failed to record', async () => {
  const host = nodeHost(silentLog);
  const { store } = await Fixture.open(tempRoot(), {}, host);
  jest.spyOn(host.files, 'replace').mockImplementationOnce(() => {
    throw new Error('no space');
  });
  expect(store.put(recordOf(NEWER))).toMatchObject({ status: 'SERVICE_NOT_AVAILABLE' });
  expect([store.log.maxOffset(), store.format.written]).toEqual([0, 1]);
  await store.stop();
});

describe('a replicated record of a newer format', () => {
  async function replicas() {
    const master = await Fixture.open(tempRoot());
    const start = await master.put(recordOf(1));
    const end = await master.put(recordOf(NEWER));
    const bytes = Buffer.from(master.store.log.read(0, end) as Buffer);
    await master.store.stop();
    const slave = await Fixture.open(tempRoot(), SLAVE);
    slave.store.log.append(0, bytes.subarray(0, start));
    return { slave, start, record: bytes.subarray(start) };
  }

  it.each([0, 4, 80])('is refused by an earlier release that has %i bytes of it', async (partBytes) => {
    const { slave, start, record } = await replicas();
    const { log } = slave.store;
    log.append(start, record.subarray(0, partBytes));
    expect(() => log.append(start + partBytes, record.subarray(partBytes))).toThrow(expect.objectContaining(UNKNOWN));
    expect(await log.truncateIncompleteTail()).toBe(start);
    await slave.store.stop();
    expect(formatFiles(slave.root)).toEqual(['batonmq-format-1']);
  });

  it('raises the number of a replica that knows the format', async () => {
    const { slave, start, record } = await replicas();
    asLaterRelease(slave);
    slave.store.log.append(start, record);
    await slave.store.stop();
    expect(formatFiles(slave.root)).toContain(`batonmq-format-${NEWER}`);
  });
});

// The fixture of a whole store lacks these files. See docs/decisions/0042-format-version.md before changing the bytes.
it.each([
  ['unsynced', '[578458817,93]\n'],
  ['index.rebuilding', '[3407791761,93]\n'],
])('continues the work that the marker %s of format 1 records', async (name, content) => {
  const first = await Fixture.open(tempRoot());
  expect(await first.put(message('T', 0, 'x'))).toBe(93);
  await first.put(message('T', 0, 'y'));
  await first.store.stop();
  writeFileSync(join(first.root, name), content);
  const lines: object[] = [];
  const note = (fields: object): void => void lines.push(fields);
  const { store } = await Fixture.open(first.root, {}, nodeHost({ ...silentLog, info: note, warn: note, error: note }));
  await store.stop();
  expect(lines).toContainEqual(expect.objectContaining({ from: 93 }));
});
