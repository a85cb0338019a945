import { setImmediate } from 'node:timers/promises';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { World } from '@batonmq/simulator';
import { RemotingClient, RequestRejected, RequestRouter, ResponseCode, flag, header, int64, type Peer } from '.';

const ADDRESS = 'broker:10911';

function setUp() {
  const world = new World({ seed: 1 });
  const host = world.machine('both').boot();
  const router = new RequestRouter();
  const gone: Peer[] = [];
  const local = { address: ADDRESS, router, peerClosed: (peer: Peer) => void gone.push(peer) };
  const client = new RemotingClient(host, { local });
  const invoke = (code: number, more: object = {}) => client.invoke(ADDRESS, { code, ...more }, 1000);
  return { world, host, router, client, invoke, gone };
}

describe('a server in the same process', () => {
  it('returns complete responses without a socket', async () => {
    const { router, invoke } = setUp();
    router.handle(1, ({ extFields, body }) => ({
      code: ResponseCode.SUCCESS,
      remark: 'here',
      header: { said: extFields['say'] },
      body: [Buffer.from('you sent '), body ?? Buffer.alloc(0)],
    }));
    const { code, remark, extFields, body } = await invoke(1, { header: { say: 'hello' }, body: Buffer.from('this') });
    expect([code, remark, extFields, String(body)]).toEqual([0, 'here', { said: 'hello' }, 'you sent this']);
    expect([...router.counts.entries()]).toEqual([expect.objectContaining({ requestCode: 1, responseCode: 0 })]);
  });

  it('passes typed header fields and the body without encoding them', async () => {
    const { router, invoke } = setUp();
    const Fields = header('Fields', { offset: int64(), isLast: flag(false) });
    router.handle(1, ({ extFields, body }) => ({ code: ResponseCode.SUCCESS, header: extFields, body: body ?? [] }));
    const body = Buffer.from('this');
    const echo = await invoke(1, { header: Fields.encode({ offset: 7, isLast: true }), body });
    expect(echo.extFields).toEqual({ offset: 7, isLast: true });
    expect(echo.body).toBe(body);
  });

  it('defers requests to later ticks, in order, after large responses', async () => {
    const { world, router, invoke } = setUp();
    const served: unknown[] = [];
    const body = Buffer.alloc(3 << 20);
    router.handle(1, ({ extFields }) => {
      served.push(extFields['n']);
      return { code: ResponseCode.SUCCESS, body };
    });
    await invoke(2); // connects
    const responses = [0, 1, 2, 3, 4].map((n) => invoke(1, { header: { n } }));
    await responses[1];
    expect(served).toEqual([0, 1]);
    await world.run(10);
    expect([served, (await responses[4])?.code]).toEqual([[0, 1, 2, 3, 4], ResponseCode.SUCCESS]);
  });

  it('releases a request that times out while it waits for its turn', async () => {
    const { world, host, client } = setUp();
    const timeShares = { run: jest.fn(), turn: async () => {} };
    Object.defineProperty(host.network, 'timeShares', { value: timeShares });
    const body = new WeakRef(Buffer.alloc(1));
    client
      .forUser('u')
      .invoke(ADDRESS, { code: 1, body: body.deref() }, 1000)
      .catch(() => {});
    await world.run(2000);
    await setImmediate();
    setFlagsFromString('--expose-gc');
    runInNewContext('gc()');
    expect([timeShares.run.mock.calls.length, body.deref()]).toEqual([1, undefined]);
  });

  it('closes a connection whose suspended requests get too much at once', async () => {
    const { world, router, invoke, gone } = setUp();
    const body = Buffer.alloc(8 << 20);
    const wakes: (() => void)[] = [];
    router.handle(1, (request, peer) => void wakes.push(() => peer.respond(request, { code: 0, body })));
    const outcomes = Promise.allSettled(Array.from({ length: 100 }, () => invoke(1)));
    await world.run(10);
    for (const wake of wakes) wake();
    expect([(await outcomes).filter(({ status }) => status === 'fulfilled').length, gone.length]).toEqual([97, 1]);
  });

  it("delivers responses in their user's turns, and counts them as unread until then", async () => {
    const { world, host, router, client } = setUp();
    const tasks: (() => boolean)[] = [];
    Object.defineProperty(host.network, 'timeShares', {
      value: { run: (_: string, task: () => boolean) => tasks.push(task) },
    });
    let served = 0;
    let delivered = 0;
    router.handle(1, () => {
      served++;
      return { code: 0, body: Buffer.alloc(32 << 10) };
    });
    for (let count = 0; count < 200; count++) {
      void client
        .forUser('u')
        .invoke(ADDRESS, { code: 1 }, 1000)
        .then(() => delivered++);
    }
    const progress = [];
    for (let round = 0; round < 5; round++) {
      await world.run(10);
      progress.push(`${served} ${delivered}`);
      for (const task of tasks.splice(0)) while (task());
    }
    expect(progress).toEqual(['0 0', '129 0', '129 129', '200 129', '200 200']);
  });

  it('rejects, fails and times out like a remote server', async () => {
    const { world, router, invoke } = setUp();
    router.handle(1, () => {
      throw new RequestRejected(ResponseCode.NO_PERMISSION, 'not you');
    });
    router.handle(2, () => Promise.reject(new Error('injected by the test')));
    router.handle(3, () => undefined);
    expect(await invoke(1)).toMatchObject({
      code: ResponseCode.NO_PERMISSION,
      remark: expect.stringContaining('not you'),
    });
    expect(await invoke(2)).toMatchObject({ code: ResponseCode.SYSTEM_ERROR });
    expect(await invoke(99)).toMatchObject({ code: ResponseCode.REQUEST_CODE_NOT_SUPPORTED });
    const late = expect(invoke(3)).rejects.toMatchObject({ code: 'REQUEST_TIMEOUT' });
    await world.run(2000);
    await late;
  });

  it('can send requests to its client and sees it disconnect', async () => {
    const { router, client, invoke, gone } = setUp();
    let caller: Peer | undefined;
    router.handle(1, (_request, peer) => {
      caller = peer;
      return { code: ResponseCode.SUCCESS };
    });
    client.handle(7, () => ({ code: ResponseCode.SUCCESS, remark: 'still here' }));
    await invoke(1);
    expect(await caller?.invoke({ code: 7 }, 1000)).toMatchObject({ remark: 'still here' });
    await client.stop();
    expect(gone).toEqual([caller]);
    await expect(caller?.invoke({ code: 7 }, 1000)).rejects.toMatchObject({ code: 'CONNECTION_CLOSED' });
  });
});
