import type { Socket } from 'node:net';
import { Duplex } from 'node:stream';
import { silentLog } from '..';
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
