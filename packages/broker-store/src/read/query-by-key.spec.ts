import { SYS_FLAG } from '@batonmq/message';
import type { IndexService } from '../index-file/index-service';
import { Fixture, accepted, message, removeTempRoots, tempRoot } from '../../test/store-fixture';
import { keyQuery } from './query-by-key';
import type { RecordReader } from './record-reader';

afterAll(removeTempRoots);

it.each([
  ['matches', 'k', 16],
  ['collisions', 'other', 32],
])('bounds the bytes that it reads for %s', async (_, key, reads) => {
  const { store } = await Fixture.open(tempRoot(), { mappedFileSizeCommitLog: 4 << 20, maxMessageSize: 2 << 20 });
  const { physicalOffset } = accepted(
    store.put(message('T', 0, 'x'.repeat(1 << 20), { properties: 'KEYS\u0001k\u0002' })),
  );
  await store.whenDurable(store.log.maxOffset());
  const places = [...Array(100).keys()];
  const index = { query: (_hash, _begin, _end, visit) => void places.every(visit) } as Pick<IndexService, 'query'>;
  const recordAt = jest.fn(() => store.recordAtTrustedOffset(physicalOffset));
  keyQuery(index as IndexService, { recordAt }, 'T', key, 64, 0, 2 ** 50, 2 ** 50)();
  expect(recordAt.mock.calls.length).toBe(reads);
  await store.stop();
});

/** Found by the crash simulation (seed 2037283): a power loss restored a stale index entry. */
it('verifies the topic, key and rollback status of each index hit', async () => {
  const fixture = await Fixture.open(tempRoot());
  const { store } = fixture;
  const properties = 'KEYS\u0001k other\u0002';
  const places = [
    message('T', 0, 'it', { properties }),
    message('T', 0, 'rolled back', { properties, sysFlag: SYS_FLAG.transactionRollback }),
    message('U', 0, 'of another topic', { properties }),
    message('T', 0, 'with another key', { properties: 'KEYS\u0001l\u0002' }),
  ].map((each) => accepted(store.put(each)).physicalOffset);
  await store.whenDurable(store.log.maxOffset());
  const index = { query: (_hash, _begin, _end, visit) => void places.every(visit) } as Pick<IndexService, 'query'>;
  const reader = { recordAt: (offset) => store.recordAtTrustedOffset(offset) } as Pick<RecordReader, 'recordAt'>;
  const found = keyQuery(index as IndexService, reader as RecordReader, 'T', 'k', 9, 0, 2 ** 50, 2 ** 50)();
  expect(found.records).toEqual([store.recordAtTrustedOffset(places[0] as number)]);
  await store.stop();
});

describe('behind the colliding keys of another topic', () => {
  async function hidden(count: number, bodyBytes: number, keys: number, resumes = false) {
    const sizes = { mappedFileSizeCommitLog: 16 << 20, maxMessageSize: 2 << 20, maxIndexNum: 60_000 };
    const { store } = await Fixture.open(tempRoot(), sizes);
    store.put(message('Aa', 0, 'wanted', { properties: 'KEYS\u0001k\u0002' }));
    for (let i = 0; i < count; i++) {
      store.put(message('BB', 0, Buffer.alloc(bodyBytes), { properties: `KEYS\u0001${'k '.repeat(keys)}\u0002` }));
      await store.whenDispatched(store.log.maxOffset());
    }
    const first = store.queryByKey('Aa', 'k', 9, 0, 2 ** 50);
    const { records, isTruncated } = (resumes && first.resume?.()) || first;
    await store.stop();
    return [records.length, isTruncated];
  }

  it('finds a message however large the others are', async () => {
    expect(await hidden(34, 1 << 20, 1)).toEqual([1, false]);
  });

  it('limits the entries that it reads in all files, and says so', async () => {
    expect(await hidden(11, 1, 10_000)).toEqual([0, true]);
  });

  it('continues where that step has stopped', async () => {
    expect(await hidden(11, 1, 10_000, true)).toEqual([1, false]);
  });

  it('finds a message that is not indexed yet', async () => {
    const { store } = await Fixture.open(tempRoot());
    for (const topic of ['T', 'U', 'U']) {
      store.put(message(topic, 0, `of ${topic}`, { properties: 'UNIQ_KEY\u0001k\u0002' }));
    }
    expect(store.queryUnindexed('T', 'k', 2).map((record) => record.includes('of T'))).toEqual([true]);
    await store.stop();
  });
});
