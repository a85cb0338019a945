import { once } from 'node:events';
import type { Socket } from 'node:net';
import { Duplex } from 'node:stream';
import { silentLog } from '..';
import { silentLimits } from '../limits';
import { NodeConnection } from './connection';
import { WaitingInput } from './waiting-input';

const fakeShares = () => ({
  run: jest.fn(),
  turn: jest.fn(),
  charge: jest.fn(),
  requestTick: jest.fn(),
});

function connectWithTurns() {
  const written: number[] = [];
  const socket = new Duplex({
    read() {},
    write: (bytes: Buffer, _encoding, done) => {
      written.push(bytes.length);
      return done();
    },
  });
  const connection = new NodeConnection(Object.assign(socket, { setNoDelay() {} }) as unknown as Socket, silentLog);
  const shares = { ...fakeShares(), run: (_: unknown, task: () => unknown) => void task() };
  const received = new Promise<Buffer>((data) =>
    connection.receive({
      data,
      close() {},
      turns: { shares, ownerOf: () => 'shop', lengthOf: ({ length }) => length },
    }),
  );
  return { socket, connection, shares, written, received };
}

it("sends large output in its user's turn, and collects small output", () => {
  const { connection, written } = connectWithTurns();
  connection.write(Buffer.alloc(10));
  expect(written).toEqual([]);
  connection.write(Buffer.alloc(100_000));
  expect(written).toEqual([10, 100_000]);
});

it('charges a user for reading its input', async () => {
  const { socket, shares, received } = connectWithTurns();
  socket.push(Buffer.alloc(1 << 20));
  await received;
  expect(shares.charge.mock.calls).toEqual([[0.5]]);
});

it.each(['drain', 'end'])('joins small writes that wait, and sends them in order before the %s', async (event) => {
  const written: Buffer[] = [];
  let unblock = (): void => {};
  const write = (bytes: Buffer, _: unknown, done: () => void) => {
    written.push(bytes);
    if (written.length > 1) done();
    else unblock = done;
  };
  const socket = Object.assign(new Duplex({ read() {}, write }), { setNoDelay() {} });
  const connection = new NodeConnection(socket as unknown as Socket, silentLog);
  const drained = new Promise<void>((drain) => connection.receive({ data() {}, close() {}, drain }));
  const parts = Array.from({ length: 5000 }, (_, at) => Buffer.alloc(at === 4000 ? 20_000 : 9, at));
  const taken = jest.fn();
  for (const [at, part] of parts.entries()) {
    connection.write(part, taken);
    if (at > 1000) await new Promise(setImmediate);
  }
  expect([connection.bufferedBytes, taken.mock.calls.length]).toEqual([Buffer.concat(parts).length, 0]);
  if (event === 'end') connection.end();
  unblock();
  await (event === 'end' ? once(socket, 'finish') : drained);
  expect(Buffer.concat(written).equals(Buffer.concat(parts))).toBe(true);
  expect(written.length).toBeLessThan(140);
  expect(taken).toHaveBeenCalledTimes(parts.length);
});

it('reads few tiny chunks ahead of their turns, and delivers all in order', async () => {
  const sent = Buffer.from(Array.from({ length: 2048 }, (_, at) => at));
  let readBytes = 0;
  const pushRecords = (): void => {
    if (readBytes === sent.length) socket.push(null);
    else for (let count = 0; count < 64; count++) socket.push(sent.subarray(readBytes, ++readBytes));
  };
  let isReading = false;
  const read = (): void => {
    if (!isReading) {
      setImmediate(() => {
        isReading = false;
        return pushRecords();
      });
    }
    isReading = true;
  };
  const socket = Object.assign(new Duplex({ read }), { setNoDelay() {} });
  const budget = new WaitingInput(silentLimits(4 * 2 ** 30), () => 0);
  const connection = new NodeConnection(socket as unknown as Socket, silentLog, undefined, budget);
  const run = (owner: unknown, task: () => unknown): void => void setImmediate(() => task() && run(owner, task));
  const turns = { shares: { ...fakeShares(), run }, ownerOf: () => 'shop', lengthOf: () => 1 };
  const received: Buffer[] = [];
  let mostAhead = 0;
  const data = (bytes: Buffer): void => {
    mostAhead = Math.max(mostAhead, readBytes - received.push(bytes));
  };
  await new Promise((close) => connection.receive({ data, close, turns }));
  expect(Buffer.concat(received).equals(sent)).toBe(true);
  expect(mostAhead).toBeLessThan(256);
});

describe('input that waits for its turn', () => {
  const HALF = Buffer.alloc(64 << 20);
  let nowMs = 0;
  let budget: WaitingInput;
  beforeEach(() => {
    budget = new WaitingInput(silentLimits(4 * 2 ** 30), () => nowMs);
  });

  async function send(owner: string, bytes = HALF) {
    const socket = Object.assign(new Duplex({ read() {} }), { setNoDelay() {} });
    const connection = new NodeConnection(socket as unknown as Socket, silentLog, undefined, budget);
    const shares = fakeShares();
    const turns = {
      shares,
      ownerOf: () => (owner === 'user' ? owner : Symbol.for(owner)),
      lengthOf: () => bytes.length,
    };
    const closed = new Promise((close) => connection.receive({ data() {}, close, turns }));
    socket.push(bytes);
    await once(socket, 'data');
    return { socket, connection, turns, closed, takeTurn: shares.run.mock.calls[0][1] };
  }
  const isClosed = ({ connection }: { connection: NodeConnection }): boolean => connection.closed;

  it('is limited per kind of anonymous connection, unless it is small', async () => {
    const all = [await send('a'), await send('a'), await send('a'), await send('a', Buffer.alloc(99)), await send('b')];
    expect(all.map(isClosed)).toEqual([false, false, true, false, false]);
  });

  it('is released when it is delivered or dropped', async () => {
    (await send('a')).takeTurn();
    (await send('a')).connection.destroy();
    expect([await send('a'), await send('a')].map(isClosed)).toEqual([false, false]);
  });

  it('makes room for new input after a second', async () => {
    const old = [await send('a'), await send('a')];
    nowMs += 1000;
    expect([...old, await send('a')].map(isClosed)).toEqual([true, false, false]);
  });

  it('moves to the user of a paused connection', async () => {
    const { connection, turns, takeTurn } = await send('new');
    connection.pause();
    turns.ownerOf = () => 'user';
    takeTurn();
    const all = [await send('new'), await send('new')];
    expect(all.map(isClosed)).toEqual([false, false]);
  });

  it("never closes a user's connection", async () => {
    expect([await send('user'), await send('user'), await send('user')].map(isClosed)).toEqual([false, false, false]);
  });

  it('is not kept by the reason for the close', async () => {
    const { connection, closed } = await send('a');
    const reason = new Error('malformed', { cause: HALF });
    connection.destroy(reason);
    expect(await closed).toBe(reason);
    expect(Object.values(connection).includes(reason)).toBe(false);
  });

  it('is dropped once both sides have ended', async () => {
    const { socket, connection, closed } = await send('a');
    connection.end();
    socket.push(null);
    await expect(closed).resolves.toBeUndefined();
  });

  it.each([false, true])('does not keep a paused connection from closing (after FIN: %s)', async (hasEnded) => {
    const { socket, connection, closed, takeTurn } = await send('a');
    if (hasEnded) socket.emit('end');
    connection.pause();
    takeTurn();
    await once(socket.destroy(), 'close');
    if (hasEnded) connection.destroy();
    await expect(closed).resolves.toBeUndefined();
  });
});
