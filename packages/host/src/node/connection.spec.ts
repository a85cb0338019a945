import type { Socket } from 'node:net';
import { Duplex } from 'node:stream';
import { silentLog } from '..';
import { Admission } from './admission';
import { NodeConnection } from './connection';

function connectWithTurns() {
  const written: number[] = [];
  const socket = new Duplex({
    read() {},
    write: (bytes: Buffer, _encoding, done) => (written.push(bytes.length), done()),
  });
  const connection = new NodeConnection(Object.assign(socket, { setNoDelay() {} }) as unknown as Socket, silentLog);
  const shares = { run: (_: unknown, task: () => unknown) => void task(), turn: async () => {}, charge: jest.fn() };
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

it("closes a connection whose input exceeds its user's limit, until earlier input is delivered or dropped", async () => {
  const admission = new Admission({}, silentLog);
  const turns: (() => unknown)[] = [];
  const shares = { run: (_: unknown, task: () => unknown) => turns.push(task), turn: jest.fn(), charge: jest.fn() };
  const half = Buffer.alloc(64 << 20);
  const send = async (user: string, bytes = half): Promise<NodeConnection> => {
    const socket = Object.assign(new Duplex({ read() {} }), { setNoDelay() {} });
    const connection = new NodeConnection(socket as unknown as Socket, silentLog, undefined, admission);
    connection.receive({ data() {}, close() {}, turns: { shares, ownerOf: () => user, lengthOf: () => bytes.length } });
    socket.push(bytes);
    await new Promise((resolve) => socket.once('data', resolve));
    return connection;
  };
  const all = [await send('a'), await send('a'), await send('a'), await send('a', Buffer.alloc(100)), await send('b')];
  expect(all.map(({ closed }) => closed)).toEqual([false, false, true, false, false]);
  expect(admission.overLimit).toBe(1);
  turns[0]?.();
  all[1]?.destroy();
  expect([await send('a'), await send('a'), await send('a')].map(({ closed }) => closed)).toEqual([false, false, true]);
});
