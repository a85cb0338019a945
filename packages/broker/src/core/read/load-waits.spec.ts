import { NotLoaded } from '@batonmq/broker-store/internals';
import { ResponseCode, type Peer, type RemotingCommand, type Response } from '@batonmq/remoting';
import type { Payer } from '@batonmq/remoting/internals';
import { World } from '@batonmq/simulator';
import { LoadWaits } from './load-waits';

const { SUCCESS, SYSTEM_BUSY } = ResponseCode;

/** A connection of `alice` that each response fills. */
function fixture() {
  const world = new World({ seed: 1 });
  const responses: Response[] = [];
  const held = { bytes: 0 };
  const reserve = (bytes: number) => {
    held.bytes += bytes;
    return {
      release: () => {
        held.bytes -= bytes;
      },
    };
  };
  const waits = new LoadWaits(
    world.machine('broker').boot(),
    { onBehalfOf: (_owner, work) => work() },
    () => ({ reserve }) as Payer,
  );
  const peer = {
    user: 'alice',
    busy: false,
    closed: false,
    fail: jest.fn(),
    respond(_: RemotingCommand, response: Response) {
      responses.push(response);
      peer.busy = true;
    },
  };
  const readOf = (remark: string) => ({
    peer: peer as Partial<Peer> as Peer,
    request: { extFields: {}, remark } as RemotingCommand,
  });
  const request = (remark: string, load = (_user?: string): Promise<unknown> => Promise.resolve()): void =>
    void waits.readThrough(readOf(remark), (isRepeat) => {
      if (!isRepeat) throw new NotLoaded(load);
      return { code: SUCCESS, remark };
    });
  return { world, waits, peer, responses, held, readOf, request };
}

it('keeps the order of loaded requests while their connection is full, for 10 s', async () => {
  const { world, peer, responses, held, request } = fixture();
  for (const name of ['first', 'second', 'third']) request(name);
  await world.run(1000);
  expect(responses).toMatchObject([{ remark: 'first' }]);
  peer.busy = false;
  await world.run(10_000);
  expect(responses).toMatchObject([{ remark: 'first' }, { remark: 'second' }, { code: SYSTEM_BUSY }]);
  expect(held.bytes).toBe(0);
});

it('takes no messages for a client that has disconnected', async () => {
  const { world, peer, responses, request } = fixture();
  request('pop');
  peer.closed = true;
  await world.run(1);
  expect(responses).toMatchObject([{ code: SYSTEM_BUSY }]);
});

it('charges the load and the waiting request to their user, and passes on a failure', async () => {
  const { world, peer, held, request } = fixture();
  request('x'.repeat(100_000), (user) => Promise.reject(new Error(`the load of ${user}`)));
  expect(held.bytes).toBeGreaterThan(100_000);
  await world.run(1);
  expect(peer.fail).toHaveBeenCalledWith(expect.anything(), new Error('the load of alice'));
  expect(held.bytes).toBe(0);
});

it('builds a report only when the previous one has been read', async () => {
  const { world, waits, peer, readOf } = fixture();
  const build = jest.fn(() => Promise.resolve({ code: SUCCESS }));
  for (const name of ['first', 'second']) waits.reporting(build)(readOf(name));
  await world.run(1000);
  expect(build).toHaveBeenCalledTimes(1);
  peer.busy = false;
  await world.run(1000);
  expect(build).toHaveBeenCalledTimes(2);
});

it.each(['closed', 'busy'] as const)('completes a write whose connection is %s after its load', async (state) => {
  const { world, waits, peer, held, readOf } = fixture();
  const commit = jest.fn().mockImplementationOnce(() => {
    throw new NotLoaded(() => Promise.resolve());
  });
  void waits.writeThrough(readOf('commit'), commit);
  peer[state] = true;
  await world.run(1000);
  expect([commit.mock.calls.length, held.bytes]).toEqual([2, 0]);
});
