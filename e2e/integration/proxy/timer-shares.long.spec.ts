import { encodeBatch, pair, parseOffsetMessageId } from '@batonmq/message';
import { RequestCode, ResponseCode, type OutgoingRequest } from '@batonmq/remoting';
import { queueOf, send, startTenants } from './tenants';

const { SUCCESS, SYSTEM_BUSY } = ResponseCode;
const SHARE = 10;
const LARGE_BYTES = 40 << 10;

type Request = (user: string, dueMs: number, nowMs: number) => OutgoingRequest;

const at = (dueMs: number): string => pair('TIMER_DELIVER_MS', String(dueMs));
const handle = (user: string, dueMs: number, offset: number) => ({
  ...queueOf(user),
  offset,
  extraInfo: `${offset} ${dueMs - 1000} 1000 0 0 broker-a 0 ${offset}`,
});
const timer: Request = (user, dueMs) => send(user, at(dueMs));
const half: Request = (user, dueMs) => send(user, at(dueMs) + pair('TRAN_MSG', 'true') + pair('PGROUP', user));
const pop: Request = (user, dueMs, nowMs) => ({
  code: RequestCode.POP_MESSAGE,
  header: { ...queueOf(user), invisibleTime: dueMs - nowMs, pollTime: 0, bornTime: 0, initMode: 0 },
});
const ack: Request = (user, dueMs) => ({ code: RequestCode.ACK_MESSAGE, header: handle(user, dueMs, 0) });
const renewalOf =
  (offset: number): Request =>
  (user, dueMs, nowMs) => ({
    code: RequestCode.CHANGE_MESSAGE_INVISIBLETIME,
    header: { ...handle(user, nowMs, offset), invisibleTime: dueMs - nowMs },
  });

it.each<[string, number, Request]>([
  ['timer messages', SHARE, timer],
  ['large timer messages', 1, (user, dueMs) => send(user, at(dueMs), LARGE_BYTES)],
  ['half messages', SHARE, half],
  ['pops', SHARE / 2, pop],
  ['renewals', SHARE, renewalOf(0)],
  ['renewals of a large message', 2, renewalOf(SHARE)],
  ['renewals of a message with many keys', 1, renewalOf(SHARE + 1)],
  ['forged acks', 2 * SHARE + 64, ack],
])("limits a user's %s to %i per slot, and leaves the slot open to others", async (_name, allowed, request) => {
  const tenants = await startTenants({
    timerCongestNumEachSlot: String(SHARE),
    maxMessageSize: '65536',
    mappedFileSizeCommitLog: '1048576',
  });
  const nowMs = (): number => Math.round(tenants.at.clientHost.clock.wallMs());
  const dueMs = nowMs() - (nowMs() % 1000) + 60_500;
  const codeOf = async (user: 'honest' | 'hostile', one: Request, atMs = dueMs): Promise<number> =>
    (await tenants[user].invoke(one(user, atMs, nowMs()))).code;
  await tenants.honest.invoke(send('honest', ''));
  for (const bytes of [...Array<number>(SHARE).fill(1), LARGE_BYTES])
    await tenants.hostile.invoke(send('hostile', '', bytes));
  await tenants.hostile.invoke(send('hostile', pair('KEYS', 'k '.repeat(1500))));
  await tenants.world.run(100);

  for (let count = 0; count < allowed; count++) expect(await codeOf('hostile', request)).toBe(SUCCESS);
  expect(await codeOf('hostile', request)).toBe(SYSTEM_BUSY);
  expect(await codeOf('hostile', request, dueMs + 1000)).toBe(SUCCESS);
  if (request !== ack) expect(await codeOf('hostile', ack)).toBe(SUCCESS);
  for (const one of [timer, pop, ack]) expect(await codeOf('honest', one)).toBe(SUCCESS);
});

it('counts the whole inner batch that the retry of a small message would read', async () => {
  const keys = {
    timerCongestNumEachSlot: String(SHARE),
    maxMessageSize: '1048576',
    mappedFileSizeCommitLog: '4194304',
  };
  const { hostile, world } = await startTenants(keys, { topic: '+queue.type=BatchCQ', group: () => ({}) });
  const body = encodeBatch([1, 1, 400_000].map((bytes) => ({ body: Buffer.alloc(bytes), properties: '' })));
  const header = { ...send('hostile', pair('UNIQ_KEY', 'K')).header, m: true };
  await hostile.invoke({ code: RequestCode.SEND_BATCH_MESSAGE, header, body });
  await world.run(100);
  const pops = [0, 1].map(() => hostile.start(pop('hostile', 60_000, 0)));
  await world.run(100);
  expect((await Promise.all(pops)).map(({ code }) => code)).toEqual([SUCCESS, SYSTEM_BUSY]);
});

it.each([
  ['pops', () => pop],
  ['renewals', renewalOf],
])('spreads the attempts of retries that keep failing after %s', async (_name, requestOf) => {
  const keys = { timerCongestNumEachSlot: '100', maxMessageSize: '65536', mappedFileSizeCommitLog: '1048576' };
  const { at, hostile, world } = await startTenants(keys);
  // Decoding makes three bytes of each invalid one, so a retry's properties are too long.
  const body = encodeBatch([{ body: Buffer.alloc(1), properties: `k\u0001${'v'.repeat(30_000)}` }]);
  body.fill(0xff, body.length - 30_000);
  const header = { ...send('hostile', '').header, m: true };
  const nowMs = (): number => Math.round(at.clientHost.clock.wallMs());
  const firstMs = nowMs() - (nowMs() % 1000) + 5500;
  // The second failure of one message and the first of the other are both to be repeated 30 s after `firstMs`.
  for (const [offset, dueMs] of [firstMs, firstMs + 20_000].entries()) {
    await hostile.invoke({ code: RequestCode.SEND_BATCH_MESSAGE, header, body });
    await world.run(100);
    expect((await hostile.invoke(requestOf(offset)('hostile', dueMs, nowMs()))).code).toBe(SUCCESS);
  }
  await world.run(30_000);
  const { messages } = at.cluster.master!.service!.store.scan('rmq_sys_wheel_timer', 0, 0, 32, 1 << 20);
  const delays = [...String(Buffer.concat(messages)).matchAll(/"it":(\d+)[^}]*"rp"/g)].map(([, ms]) => Number(ms));
  expect(delays).toEqual([10_000, 20_000, 11_000]);
});

it('limits the messages that are rolled together, although each is due in another slot', async () => {
  const { at, hostile, world } = await startTenants({ timerCongestNumEachSlot: '1', timerRollWindowSlot: '10' });
  const nowMs = Math.round(at.clientHost.clock.wallMs());
  const sends = [20_000, 30_000].map((delayMs) => hostile.start(timer('hostile', nowMs + delayMs, nowMs)));
  await world.run(100);
  expect((await Promise.all(sends)).map(({ code }) => code)).toEqual([SUCCESS, SYSTEM_BUSY]);
});

it.each([
  ['messages', ''],
  ['half messages', pair('TRAN_MSG', 'true') + pair('PGROUP', 'p')],
])("limits a user's %s with a delay level, and leaves the level open to others", async (_name, properties) => {
  const tenants = await startTenants({ timerCongestNumEachSlot: '1' });
  const sends = (['hostile', 'hostile', 'honest'] as const).map((user) =>
    tenants[user].start(send(user, properties + pair('DELAY', '3'))),
  );
  await tenants.world.run(100);
  expect((await Promise.all(sends)).map(({ code }) => code)).toEqual([SUCCESS, SYSTEM_BUSY, SUCCESS]);
});

it.each(['TIMER_DELAY_SEC', 'DELAY'])(
  'keeps a transaction with %s open if its commit finds the slot full',
  async (delay) => {
    const keys = { timerCongestNumEachSlot: '1', maxMessageSize: '1048576', mappedFileSizeCommitLog: '4194304' };
    const { at, hostile, world } = await startTenants(keys);
    const commits: OutgoingRequest[] = [];
    for (const msgId of ['A', 'B']) {
      const properties = pair(delay, '2') + pair('TRAN_MSG', 'true') + pair('PGROUP', 'p') + pair('UNIQ_KEY', msgId);
      const { extFields } = await hostile.invoke(send('hostile', properties, 300_000));
      const commitLogOffset = parseOffsetMessageId(String(extFields['msgId'])).physicalOffset;
      const header = { topic: 'hostile', producerGroup: 'p', msgId, commitLogOffset, commitOrRollback: 8 };
      commits.push({ code: RequestCode.END_TRANSACTION, header: { ...header, tranStateTableOffset: commits.length } });
      await world.run(1000);
    }
    const first = commits.map(hostile.start);
    await world.run(1500);
    expect((await Promise.all(first)).map(({ code }) => code)).toEqual([SUCCESS, SYSTEM_BUSY]);
    expect((await hostile.invoke(commits[1]!)).code).toBe(SUCCESS);
    await world.run(8000);
    expect(at.cluster.master?.service?.store.maxOffsetInQueue('hostile', 0)).toBe(2);
  },
);
