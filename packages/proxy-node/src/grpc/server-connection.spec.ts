import { connect } from 'node:http2';
import { Duplex, PassThrough } from 'node:stream';
import { nodeHost, silentLog } from '@batonmq/host';
import { silentLimits } from '@batonmq/host/internals';
import { BufferBudget } from '@batonmq/remoting/internals';
import { CallBatcher } from './call-batcher';
import { ServerConnection } from './server-connection';

/** The types of Node.js allow only web streams here. */
const joined = (readable: PassThrough, writable: PassThrough) => Duplex.from({ readable, writable } as never);

it('is charged for what closed calls have left in its socket, until that closes', async () => {
  const socket = new Duplex({ read() {}, write() {} });
  const deps = {
    host: nodeHost(silentLog),
    methods: new Map(),
    batcher: new CallBatcher({ endOfTick: jest.fn() }),
    maxMessageBytes: 1,
    idleMs: 60_000,
  };
  const budget = new BufferBudget(silentLimits(), 'memory.output', 8 << 20);
  const connection = new ServerConnection({ ...deps, budget }, socket);
  socket.write(Buffer.alloc(1 << 20));
  connection.callClosed();
  const { used } = budget;
  connection.close();
  await connection.closed;
  expect([Math.round(used / 2 ** 20), budget.used]).toEqual([1, 0]);
});

it.each([
  ['GOAWAY', [[2 + 1 / 16]]],
  ['HEAD', [[2 + 1 / 16]]],
  ['a reset', [[2 + 1 / 16]]],
  ['a missed ping', [[2 + 1 / 16]]],
  ['the server', []],
] as const)('charges the running turn for the open calls only if the client ends it: %s', async (cause, charges) => {
  const up = new PassThrough();
  const down = new PassThrough();
  const charge = jest.fn();
  const socket = joined(up, down);
  const every = jest.fn().mockReturnValue(jest.fn());
  const timeShares = { charge, run: (_owner: unknown, task: () => void) => task() };
  const host = { ...nodeHost(silentLog), timers: { every, after: () => jest.fn() }, network: { timeShares } } as never;
  const methods = new Map();
  const deps = {
    host,
    methods,
    maxMessageBytes: 1,
    idleMs: 60_000,
    batcher: new CallBatcher({ endOfTick: jest.fn() }),
    budget: new BufferBudget(silentLimits(), 'memory.output', 8 << 20),
  };
  const connection = new ServerConnection(deps, socket);
  const createConnection = () => joined(down, up);
  const client = connect('http://proxy', { createConnection }).on('error', () => {});
  const call = (method: string) =>
    client.request({ ':method': method, 'content-type': 'application/grpc' }).on('error', () => {});
  await new Promise<void>((resolve) => {
    let opened = 0;
    methods.set('/', { requestStream: true, open: () => ++opened === 200 && resolve() });
    for (let count = 0; count < 200; count++) call('POST');
  });
  if (cause === 'GOAWAY') client.goaway(2);
  else if (cause === 'HEAD') call('HEAD');
  else if (cause === 'a reset') socket.destroy();
  else if (cause === 'a missed ping') for (let period = 0; period < 2; period++) every.mock.calls[0][1]();
  else connection.close();
  await connection.closed;
  client.destroy();
  expect(charge.mock.calls).toEqual(charges);
});
