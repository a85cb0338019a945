import { World } from '@batonmq/simulator';
import { Mutator } from '@batonmq/simulator/internals';
import { FrameTypes, serializeFrameWithLength, type Frame } from '@rsocket/core';
import { RSocketTransport } from '../src/index';
import { encodeHello } from '../src/proto/codec';
import { helloTo } from '../src/transport/handshake';

const PORT = 9878;
const BEAT = { kind: 'heartbeat', term: 1, commitIndex: 0, round: 1 } as const;

const frame = (type: FrameTypes, streamId: number, fields: object = {}): Buffer =>
  serializeFrameWithLength({ type, streamId, flags: 0, data: Buffer.alloc(4), ...fields } as Frame);

/** A query needs no authentication, so the frames behind it reach the library. */
const QUERY = frame(FrameTypes.SETUP, 0, {
  data: encodeHello({ ...helloTo({ group: 'g', id: 'x', peers: [] }, 'a'), isQuery: true }),
  majorVersion: 1,
  minorVersion: 0,
  keepAlive: 500,
  lifetime: 2e9,
});
const requests = (count: number): Buffer[] =>
  Array.from({ length: count }, (_, index) => frame(FrameTypes.REQUEST_RESPONSE, 1 + 2 * index));

let world: World;
let members: RSocketTransport[];
let heard: string[];
let connects: jest.SpyInstance[];
let untrusted: ReturnType<ReturnType<World['machine']>['boot']>;

beforeEach(async () => {
  world = new World({ seed: 1, network: { lossRate: 0 } });
  untrusted = world.machine('untrusted').boot();
  members = [];
  heard = [];
  connects = [];
  const peers = ['a', 'b'].map((id) => ({ id, address: `${world.machine(id).address}:${PORT}` }));
  for (const { id } of peers) {
    const host = world.machine(id).boot();
    const transport = new RSocketTransport(host, { listen: { host: '0.0.0.0', port: PORT } });
    void transport.start({ group: 'g', id, peers }, { message: (from) => void heard.push(from), unreachable() {} });
    members.push(transport);
    connects.push(jest.spyOn(host.network, 'connect'));
    await world.run(1000);
  }
});

afterEach(async () => {
  for (const member of members) void member.stop();
  await world.run(100);
});

async function sendBehindQuery(...frames: Buffer[]) {
  const seen = { isAnswered: false, isClosed: false };
  void untrusted.network
    .connect({ host: world.machine('a').address, port: PORT, timeoutMs: 1000 })
    .then((connection) => {
      connection.receive({
        data: () => {
          seen.isAnswered = true;
        },
        close: () => {
          seen.isClosed = true;
        },
      });
      connection.write(Buffer.concat([QUERY, ...frames]));
    });
  await world.run(100);
  return seen;
}

async function exchange(): Promise<string[]> {
  members[0]?.send('b', BEAT);
  members[1]?.send('a', BEAT);
  await world.run(1000);
  return heard.sort();
}

it('answers a query, and closes its connection whatever lifetime that asks for', async () => {
  const seen = await sendBehindQuery(...requests(1));
  expect(seen).toEqual({ isAnswered: true, isClosed: false });
  await world.run(2000);
  expect(seen.isClosed).toBe(true);
});

it.each([
  ['an empty frame', [Buffer.alloc(3)]],
  ['many small requests', requests(40)],
])('closes a connection that sends %s behind a query', async (_, frames) => {
  expect(await sendBehindQuery(...frames)).toMatchObject({ isClosed: true });
});

it('survives malformed frames behind a query', async () => {
  const { REQUEST_FNF, REQUEST_RESPONSE, REQUEST_STREAM, REQUEST_CHANNEL, REQUEST_N, PAYLOAD, CANCEL } = FrameTypes;
  const samples = [REQUEST_FNF, REQUEST_RESPONSE, REQUEST_STREAM, REQUEST_CHANNEL, REQUEST_N, PAYLOAD, CANCEL].flatMap(
    (type) => [0, 1].map((streamId) => frame(type, streamId, { requestN: 1 }).subarray(3)),
  );
  const mutator = new Mutator(1, samples);
  for (let count = 0; count < 1000; count++) {
    const bodies = [mutator.next(), mutator.next()].map((body) => body.subarray(0, 255));
    await sendBehindQuery(...bodies.flatMap((body) => [Buffer.of(0, 0, body.length), body]));
  }
  expect(await exchange()).toEqual(['a', 'b']);
});

it('connects members before their first message, which a flood of connections could delay', async () => {
  await world.run(3000);
  for (const connect of connects) connect.mockRejectedValue(new Error('timed out'));
  expect(await exchange()).toEqual(['a', 'b']);
});
