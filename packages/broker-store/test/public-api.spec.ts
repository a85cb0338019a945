import { nodeHost, silentLog } from '@batonmq/host';
import { MessageStore, type StoreOptions } from '../src/index';
import { Fixture, accepted, message, removeTempRoots, tempRoot } from './store-fixture';

afterAll(removeTempRoots);

describe('a rejected put', () => {
  it('cannot be awaited, by types or at run time', async () => {
    const { store } = await Fixture.open(tempRoot());
    const put = store.put(message('T', 0, Buffer.alloc(5 << 20)));
    expect(put).toMatchObject({ status: 'MESSAGE_ILLEGAL', reason: expect.stringContaining('limit') });
    // @ts-expect-error -- only an accepted put has offsets
    const endOffset: number = put.endOffset;
    for (const offset of [endOffset, -1, NaN]) {
      await expect(store.whenDurable(offset)).rejects.toMatchObject({ code: 'BAD_OFFSET' });
      await expect(store.whenDispatched(offset)).rejects.toMatchObject({ code: 'BAD_OFFSET' });
    }
    await store.whenDurable(store.log.maxOffset());
    await store.stop();
  });
});

describe('read', () => {
  it('yields each message, also of adjacent records and from disk', async () => {
    const bodies = Array.from({ length: 50 }, (_, index) => `m${index}`);
    const first = await Fixture.open(tempRoot());
    await first.put(...bodies.map((body) => message('T', 0, body)));
    expect(first.store.scan('T', 0, 0, 32, 1 << 20).chunks).toHaveLength(1);
    const check = (store: MessageStore): void => {
      const head = store.read('T', 0, 0);
      const rest = store.read('T', 0, head.nextBeginOffset, { maxCount: 100 });
      expect([...head.messages, ...rest.messages].map(({ body }) => String(body))).toEqual(bodies);
      expect([head.nextBeginOffset, rest.nextBeginOffset]).toEqual([32, 50]);
      expect(store.read('T', 0, 50)).toMatchObject({ status: 'OFFSET_OVERFLOW_ONE', messages: [] });
    };
    check(first.store);
    await first.store.stop();
    const { store } = await Fixture.open(first.root);
    check(store);
    await store.stop();
  });
});

describe('messageAt', () => {
  it('finds a message only at its own offset', async () => {
    const { store } = await Fixture.open(tempRoot());
    const { physicalOffset, endOffset } = accepted(store.put(message('T', 0, 'one')));
    await store.whenDispatched(endOffset);
    expect(String(store.messageAt(physicalOffset)?.body)).toBe('one');
    expect([store.messageAt(physicalOffset + 1), store.messageAt(endOffset)]).toEqual([undefined, undefined]);
    await store.stop();
  });
});

describe('options', () => {
  const create = (options: object) => new MessageStore(nodeHost(silentLog), options as StoreOptions);

  it('have defaults, except for the directory', () => {
    expect(create({ storePathRootDir: 'store' }).options).toMatchObject({
      storeHost: { host: '127.0.0.1', port: 10911 },
      flushDiskType: 'SYNC_FLUSH',
      cleanFileForciblyEnable: undefined,
    });
    expect(() => create({})).toThrow(/storePathRootDir/);
  });

  it.each([{ flushDiskType: 'SYNC' }, { cleanFileForciblyEnable: 'false' }, { maxMessageSize: '4m' }])(
    'reject %j',
    (option) =>
      expect(() => create({ storePathRootDir: 'store', ...option })).toThrow(
        expect.objectContaining({ code: 'BAD_OPTION' }),
      ),
  );
});
