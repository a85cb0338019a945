import { once } from 'node:events';
import { connect, constants, createServer, type ClientHttp2Session, type ServerHttp2Stream } from 'node:http2';
import type { AddressInfo } from 'node:net';
import { setImmediate } from 'node:timers/promises';
import { silentLog } from '@batonmq/host';
import { silentLimits } from '@batonmq/host/internals';
import { Pool } from '@batonmq/remoting/internals';
import { VirtualTime } from '@batonmq/simulator';
import { BidirectionalCall } from './bidirectional-call';
import { Liveness } from './liveness';
import type { CallOwner } from './server-call';

/** Large enough to be charged to the user: a command of up to 8 KiB is not. */
const COMMAND_BYTES = 20_000;
/** Room for one command, but not for two. */
const BUDGET_BYTES = 30_000;

const server = createServer();
let client: ClientHttp2Session;

beforeAll(async () => {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  client = connect(`http://127.0.0.1:${(server.address() as AddressInfo).port}`);
});

afterAll(async () => {
  client.destroy();
  server.close();
  await once(server, 'close');
});

/** A connection whose commands are charged to `budget`. */
const connectionOf = (budget: Pool): CallOwner => ({
  remote: '127.0.0.1:1',
  liveness: new Liveness(new VirtualTime().host, undefined),
  user: 'alice',
  log: silentLog,
  maxMessageBytes: COMMAND_BYTES,
  payer: () => budget.payer('alice'),
  charge() {},
  startMethod: (start) => start(),
  callClosed() {},
});

/** Opens a call, passes it one command for `handle`, and cancels it. Resolves when the server's stream has closed. */
async function sendCommandAndCancel(connection: CallOwner, handle: () => Promise<void>): Promise<void> {
  const request = client.request({ ':method': 'POST' });
  const stream = await new Promise<ServerHttp2Stream>((resolve) => server.once('stream', resolve));
  const closed = once(stream, 'close');

  const incoming = { stream, headers: {}, headerBytes: 0, deadlineMs: Infinity };
  const call = new BidirectionalCall(connection, incoming, { requestStream: true, open: async () => handle });
  call.start();
  call.receive(Buffer.alloc(COMMAND_BYTES));
  await promisesSettled();

  request.close(constants.NGHTTP2_CANCEL);
  await closed;
}

const promisesSettled = (): Promise<void> => setImmediate();

it('charges the command of a cancelled stream to its user until the method returns', async () => {
  const budget = new Pool(silentLimits(), 'memory.state', BUDGET_BYTES);
  const connection = connectionOf(budget);
  let returnFromMethod = (): void => {};
  const handle = jest.fn(
    () =>
      new Promise<void>((resolve) => {
        returnFromMethod = resolve;
      }),
  );

  await sendCommandAndCancel(connection, handle);
  expect(handle).toHaveBeenCalledTimes(1);
  expect(budget.used).toBe(COMMAND_BYTES);

  // The first command is still being handled, so the budget has no room for a second one.
  await sendCommandAndCancel(connection, handle);
  expect(handle).toHaveBeenCalledTimes(1);

  returnFromMethod();
  await promisesSettled();
  expect(budget.used).toBe(0);

  await sendCommandAndCancel(connection, handle);
  expect(handle).toHaveBeenCalledTimes(2);
});
