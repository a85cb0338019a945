import type { Host } from '@batonmq/host';
import { nodeCompression, silentLimits } from '@batonmq/host/internals';
import { ClientBodies } from './client-bodies';

const plain = { topic: 'orders', sysFlag: 0, body: Buffer.from('order'), properties: new Map<string, string>() };
const zlib = { ...plain, sysFlag: 1, body: nodeCompression.deflate(plain.body) };

it('decompresses one slow body per tick, none for a cancelled call, and does not delay uncompressed ones', async () => {
  const due: (() => void)[] = [];
  const inflate = jest.fn(nodeCompression.inflate);
  const bodies = new ClientBodies({
    clock: { monotonicMs: () => 100 * inflate.mock.calls.length },
    timers: { endOfTick: (task: () => void) => due.push(task) },
    compression: { inflate },
    limits: silentLimits(672 << 20),
  } as unknown as Host);
  const results = Promise.all([false, true, false].map((cancelled) => bodies.of([zlib, zlib], { cancelled })));
  expect((await bodies.ofOne(plain)).body).toBe(plain.body);
  const afterEachTick = [];
  for (const tick of due) {
    tick();
    afterEachTick.push(inflate.mock.calls.length);
  }
  expect(afterEachTick).toEqual([1, 2, 3, 4, 4, 4]);
  expect((await results).map((found) => found.map(({ body }) => body).join())).toEqual([
    'order,order',
    '',
    'order,order',
  ]);
});

it('limits the responses that wait for one user, across its topics', async () => {
  const due: (() => void)[] = [];
  const timers = { endOfTick: (task: () => void) => due.push(task) };
  const bodies = new ClientBodies({
    clock: { monotonicMs: () => 0 },
    timers,
    compression: nodeCompression,
    limits: silentLimits(672 << 20),
  } as unknown as Host);
  const body = Buffer.concat([zlib.body], 8 << 20).subarray(0, zlib.body.length);
  const users = [...Array<string>(17).fill('hostile'), 'honest'];
  const results = Promise.allSettled(
    users.map((user, n) => bodies.of([{ ...zlib, topic: `t${n}`, body }], { cancelled: false, user })),
  );
  for (const tick of due) tick();
  expect((await results).slice(15).map(({ status }) => status)).toEqual(['fulfilled', 'rejected', 'fulfilled']);
});

it('charges the properties of waiting messages', async () => {
  const ticks: (() => void)[] = [];
  const bodies = new ClientBodies({
    clock: { monotonicMs: () => 0 },
    timers: { endOfTick: (task: () => void) => ticks.push(task) },
    compression: nodeCompression,
    limits: silentLimits(0),
  } as unknown as Host);
  const message = { ...zlib, properties: new Map([['KEYS', 'k '.repeat(16_000)]]) };
  const results = Promise.allSettled(Array.from({ length: 300 }, () => bodies.ofOne(message)));
  expect(ticks).toHaveLength(1);
  ticks[0]?.();
  expect([(await results)[0]?.status, (await results)[299]?.status]).toEqual(['fulfilled', 'rejected']);
});
