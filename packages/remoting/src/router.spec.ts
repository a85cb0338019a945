import { PROTOCOL_LANGUAGE, type RemotingCommand, type Response } from './command';
import { RequestRejected } from './errors';
import { header, int32 } from './header';
import type { Peer } from './peer';
import { LATENCY_BOUNDS_MS, RequestStats } from './request-stats';
import type { RequestType } from './request-type';
import { HELD, RequestRouter, type RequestInterceptor } from './router';

const request = (code: number): RemotingCommand => ({
  code,
  opaque: 1,
  flag: 0,
  version: 0,
  language: PROTOCOL_LANGUAGE,
  remark: undefined,
  extFields: {},
  body: undefined,
  serializeType: 'JSON',
});

/** Returns the response code, or `failed` for an error. */
function invoke(router: RequestRouter, code: number): Promise<number | string> {
  return new Promise((resolve) => {
    const respond = (_to: unknown, response: Response): void => resolve(response.code);
    const fail = (_to: unknown, error: Error): void => resolve(error.message);
    router.dispatch(request(code), { respond, fail } as unknown as Peer);
  });
}

it('a code belongs to one handler', () => {
  const router = new RequestRouter();
  router.handle(1, () => ({ code: 0 }));
  expect(() => router.handle(1, () => ({ code: 0 }))).toThrow(
    expect.objectContaining({ code: 'DUPLICATE_HANDLER', message: expect.stringContaining('1') }),
  );
});

it('a regular handler overrides a fallback handler, in either registration order', async () => {
  const router = new RequestRouter();
  router.handle(1, () => ({ code: 5 }));
  for (const code of [1, 2]) router.handleFallback(code, () => ({ code: 9 }));
  expect([await invoke(router, 1), await invoke(router, 2)]).toEqual([5, 9]);
  router.handle(2, () => ({ code: 5 }));
  expect(await invoke(router, 2)).toBe(5);
});

it('the first matcher that matches takes precedence over the handler of the code', async () => {
  const router = new RequestRouter();
  for (const code of [1, 2]) router.handle(code, () => ({ code: 5 }));
  router.handleMatching(() => undefined);
  router.handleMatching(({ code }) => (code === 1 ? () => ({ code: 9 }) : undefined));

  expect([await invoke(router, 1), await invoke(router, 2)]).toEqual([9, 5]);
});

it('a typed handler gets its request decoded, and its type is known on all ports', () => {
  const type = { code: 7, header: header('Queue', { queueId: int32() }), body: { of: () => 'decoded' } };
  const handler = jest.fn();
  const router = new RequestRouter();
  const port = router.withInterceptor(() => undefined);
  router.handle(type as unknown as RequestType, handler);

  port.dispatch({ ...request(7), extFields: { queueId: '3' } }, {} as Peer);

  expect(handler.mock.calls).toMatchObject([[{ header: { queueId: 3 }, body: 'decoded' }]]);
  expect(port.typeOf(7)).toBe(type);
  expect([...router.codes()]).toEqual([7]);
});

describe('interceptors', () => {
  const reject = (code: number): Response => ({ code });
  const cases: [string, RequestInterceptor[], number | string, number][] = [
    ['let pass', [() => undefined, () => Promise.resolve(undefined)], 0, 1],
    ['reject at once', [() => undefined, () => reject(16)], 16, 0],
    ['reject later', [() => Promise.resolve(reject(16))], 16, 0],
    ['the first response wins', [() => reject(1), () => reject(2)], 1, 0],
    ['those after an async one also run', [async () => undefined, () => reject(2)], 2, 0],
    [
      'throw',
      [
        () => {
          throw new RequestRejected(16, 'no');
        },
      ],
      'no',
      0,
    ],
    ['fail later', [() => Promise.reject(new Error('broken'))], 'broken', 0],
  ];
  it.each(cases)('%s', async (_what, guards, expected, handled) => {
    const router = new RequestRouter();
    const handler = jest.fn(() => ({ code: 0 }));
    router.handle(7, handler);
    for (const guard of guards) router.intercept(guard);
    expect(await invoke(router, 7)).toBe(expected);
    expect(handler).toHaveBeenCalledTimes(handled);
  });

  it('a handler error after an async interceptor gets a response', async () => {
    const router = new RequestRouter();
    router.intercept(() => Promise.resolve(undefined));
    router.handle(7, () => {
      throw new Error('broken');
    });
    expect(await invoke(router, 7)).toBe('broken');
  });

  it('continue after the one that has held a request, when it is resumed', () => {
    const router = new RequestRouter();
    const respond = jest.fn();
    const peer = { respond } as unknown as Peer;
    const before = jest.fn();
    const holder = () => HELD;
    for (const guard of [before, holder, () => reject(16)]) router.intercept(guard);

    router.dispatch(request(7), peer);
    expect(respond).not.toHaveBeenCalled();

    router.resume(request(7), peer, holder);
    expect(respond.mock.calls).toEqual([[request(7), reject(16)]]);
    expect(before).toHaveBeenCalledTimes(1);
  });

  it('of a router also identify, screen and reject on its other ports', async () => {
    const router = new RequestRouter();
    const peer = {} as Peer;
    const identify = (): void => {
      peer.user = 'shop';
    };
    router.intercept(Object.assign(() => reject(16), { identify, screen: () => reject(17) }));
    router.intercept(() => undefined);
    const port = router.withInterceptor(() => undefined);
    expect(router.isUnauthenticated(peer)).toBe(true);

    port.identify(request(7), peer);

    expect(router.isUnauthenticated(peer)).toBe(false);
    expect(port.screen(request(7), peer)).toEqual(reject(17));
    expect(await invoke(port, 7)).toBe(16);
  });

  it('of one port do not apply to another', async () => {
    const router = new RequestRouter();
    router.handle(7, () => ({ code: 0 }));
    const port = router.withInterceptor(({ code }) => (code === 7 ? reject(3) : undefined));
    expect([await invoke(router, 7), await invoke(port, 7), await invoke(port, 8)]).toEqual([0, 3, 3]);
    expect(port.counts).toBe(router.counts);
  });
});

describe('counts', () => {
  it('by request and response code, with latencies', () => {
    const counts = new RequestStats();
    for (const ms of [0, 1, 2, 5000]) counts.record(10, 0, ms);
    counts.record(10, 14, 1);
    const [sent, rejected] = [...counts.entries()];
    expect(sent).toMatchObject({ requestCode: 10, responseCode: 0, responses: { count: 4, totalMs: 5003 } });
    expect(sent?.responses.buckets).toEqual([2, 1, 0, 0, 0, 0, 0, 0, 0, 1]);
    expect(sent?.responses.buckets).toHaveLength(LATENCY_BOUNDS_MS.length + 1);
    expect(rejected).toMatchObject({ responseCode: 14, responses: { count: 1 } });
  });

  it('stay bounded when a peer sends arbitrary codes', () => {
    const counts = new RequestStats();
    for (let code = 0; code < 10_000; code++) counts.record(code, 3, 0);
    const all = [...counts.entries()];
    expect(all.length).toBeLessThan(600);
    expect(all.reduce((sum, one) => sum + one.responses.count, 0)).toBe(10_000);
  });
});
