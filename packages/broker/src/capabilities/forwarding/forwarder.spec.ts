import { silentLimits } from '@batonmq/host/internals';
import { HOP, RESEND_FLAG, SEND_ID } from '@batonmq/protocol';
import { RemotingError, RequestCode, type ExtFields, type RemotingCommand } from '@batonmq/remoting';
import { SIGNATURE } from '@batonmq/remoting/internals';
import { Forwarder, type MasterWatch } from './forwarder';

const request = (code: number): RemotingCommand => ({ code, extFields: { a: 'x' } }) as unknown as RemotingCommand;
const { SEND_MESSAGE_V2: SEND, QUERY_CONSUMER_OFFSET: QUERY } = RequestCode;

/** A group whose master the test names, and time that passes when nothing else happens. */
class Group implements MasterWatch {
  now: ReturnType<MasterWatch['current']> = undefined;
  timeMs = 0;
  readonly asked: string[] = [];
  readonly again: string[] = [];
  readonly headers: ExtFields[] = [];
  readonly users: (string | undefined)[] = [];
  readonly closed: string[] = [];
  responses: (RemotingCommand | Promise<RemotingCommand> | Error)[] = [];
  private listeners = new Set<() => void>();

  readonly forwarder = new Forwarder(
    {
      limits: silentLimits(400 << 20),
      clock: { monotonicMs: () => this.timeMs, wallMs: () => 0 },
      random: { next: () => 0, bytes: (length) => Buffer.alloc(length) },
      timers: {
        every: () => () => {},
        after: (ms: number, task: () => void) => {
          const timer = setImmediate(() => {
            this.timeMs += ms;
            task();
          });
          return () => clearImmediate(timer);
        },
      },
    },
    {
      forUser: (user) => ({
        invoke: async (address, { code, header }) => {
          this.users.push(user);
          this.headers.push(header ?? {});
          this.again.push(String(header?.['batonAgain'] ?? 'no'));
          this.asked.push(`${address} ${code} hop ${header?.[HOP]} ${header?.['a']}`);
          const response = this.responses.shift() ?? responseOf(0);
          if (response instanceof Error) throw response;
          return response;
        },
      }),
      closeIfIdle: (address) => void this.closed.push(address),
    },
    this,
    {
      brokerName: 'a',
      keepsSignatures: true,
      forwardTimeout: 3000,
    },
  );

  current(): ReturnType<MasterWatch['current']> {
    return this.now;
  }
  whenChanged(listener: () => void): () => void {
    this.listeners.add(listener);
    return () => this.listeners.delete(listener);
  }
  becomes(master: ReturnType<MasterWatch['current']>): void {
    this.now = master;
    for (const tell of [...this.listeners]) tell();
  }
}
const responseOf = (code: number, extFields = {}): RemotingCommand =>
  ({ code, extFields }) as unknown as RemotingCommand;
const b = { address: 'b:1', epoch: 2 };

describe('Forwarder', () => {
  let group: Group;
  beforeEach(() => {
    group = new Group();
  });

  it('forwards to the master with its epoch', async () => {
    group.now = b;
    group.responses = [responseOf(0, { msgId: 'm' })];
    expect(await group.forwarder.forward(request(SEND))).toMatchObject({ code: 0, header: { msgId: 'm' } });
    expect(group.asked).toEqual([`b:1 ${SEND} hop 2 x`]);
    expect(group.forwarder.openCount).toBe(0);
  });

  it.each([
    ['a call', 0, 1],
    ['a one-way request, whose sender cannot be told,', 2, 2],
  ])('sends %s (flag %i) %i times if a limit rejects it once', async (_, flag, attempts) => {
    group.now = b;
    group.responses = [responseOf(2, { batonLimit: 'quota.sentBytes' })];
    await group.forwarder.forward({ ...request(SEND), flag });
    expect(group.asked).toHaveLength(attempts);
  });

  it('does not repeat a request that is too large to forward', async () => {
    group.now = b;
    group.responses = [new RemotingError('HEADER_TOO_LARGE', 'too large')];
    expect(await group.forwarder.forward(request(QUERY))).toMatchObject({ code: 14 });
  });

  it('charges a poll for the buffer that its body keeps alive', async () => {
    group.now = b;
    const body = Buffer.alloc(40 << 20).subarray(0, 1);
    const poll = { ...request(RequestCode.POP_MESSAGE), extFields: { AccessKey: 'u', pollTime: 1000 }, body };
    const responses = await Promise.all([poll, poll].map((one) => group.forwarder.forward(one)));
    expect(responses).toMatchObject([{ code: 0 }, { code: 14 }]);
  });

  it("holds only a user's share of requests, and still those of others", async () => {
    const body = Buffer.alloc(40 << 20);
    const hold = (AccessKey: string) =>
      group.forwarder.hold({ ...request(SEND), extFields: { AccessKey }, body }, async () => {});
    expect(await Promise.all(['u', 'u', 'v'].map(hold))).toEqual([true, false, true]);
    expect(await hold('u')).toBe(true);
  });

  it('closes an idle connection before the first request to a new master', async () => {
    for (const master of [b, b, { ...b, epoch: 3 }]) {
      group.now = master;
      await group.forwarder.forward(request(SEND));
    }
    expect(group.closed).toEqual(['b:1', 'b:1']);
  });

  it.each([
    ['another broker', b, 0],
    ['this one', 'self', undefined],
  ] as const)('holds a request until there is a master: %s', async (_what, master, code) => {
    const passed = group.forwarder.forward(request(SEND));
    expect(group.forwarder.openCount).toBe(1);
    group.becomes(master);
    expect((await passed)?.code).toBe(code);
  });

  const holdFor = (ms: number, held: RemotingCommand, master: Group['now'] = b) => {
    const response = group.forwarder.forward(held);
    group.timeMs += ms;
    group.becomes(master);
    return response;
  };

  it('gives each send its own id, and repeats it only in a retry', async () => {
    const send = { ...request(SEND), extFields: { b: 'T', i: 'UNIQ_KEY\u0001k\u0002' } };
    group.responses = [new RemotingError('CONNECTION_CLOSED', 'gone')];
    await holdFor(5, send);
    await group.forwarder.forward(send);
    const [first, retry, second] = group.headers.map((header) => header[SEND_ID]);
    expect(retry).toBe(first);
    expect(second).not.toBe(first);
    expect(group.again).toEqual(['no', 'true', 'no']);
  });

  it.each([
    [RequestCode.POP_MESSAGE, { pollTime: '5000', bornTime: '0' }, { pollTime: '3000' }],
    [RequestCode.POP_MESSAGE, { pollTime: '1000' }, { pollTime: '0' }],
    [RequestCode.POP_MESSAGE, { pollTime: '5000', bornTime: '17' }, { pollTime: '3000', bornTime: '2017' }],
    [RequestCode.PULL_MESSAGE, { suspendTimeoutMillis: '5000' }, { suspendTimeoutMillis: '3000' }],
  ])('keeps the deadline of long poll %i %j that was held for 2 s', async (code, extFields, expected) => {
    await holdFor(2000, { ...request(code), extFields });
    expect(group.headers).toMatchObject([expected]);

    group.now = undefined;
    const local = { ...request(code), extFields: { ...extFields } };
    await holdFor(2000, local, 'self');
    expect(local.extFields).toMatchObject(expected);
  });

  it('rejects a held pop whose signature forbids shortening it', async () => {
    const pop = { ...request(RequestCode.POP_MESSAGE), extFields: { pollTime: '5000', [SIGNATURE]: 's' } };
    expect(await holdFor(2000, pop)).toMatchObject({ code: 14 });
    expect(group.headers).toEqual([]);
  });

  it('fails if no master is elected in time', async () => {
    expect(await group.forwarder.forward(request(SEND))).toMatchObject({ code: 14 });
    expect(group.timeMs).toBe(3000);
  });

  it('retries if the target was unreachable or not yet master', async () => {
    group.now = b;
    group.responses = [
      responseOf(14, { batonNotMaster: 'true' }),
      new RemotingError('CONNECT_FAILED', 'refused'),
      responseOf(0),
    ];
    expect(await group.forwarder.forward(request(SEND))).toMatchObject({ code: 0 });
    expect(group.asked).toHaveLength(3);
  });

  it('repeats a query after a timeout, on a connection that long polls may share', async () => {
    group.now = b;
    group.responses = [new RemotingError('REQUEST_TIMEOUT', 'no response'), responseOf(0)];
    expect(await group.forwarder.forward(request(QUERY))).toMatchObject({ code: 0 });
    // Only before the first request.
    expect(group.closed).toEqual(['b:1']);
  });

  it.each([
    ['a query', 'another broker', QUERY, { address: 'c:1', epoch: 3 }, 200, 0],
    ['a query', 'the same broker', QUERY, { ...b, epoch: 3 }, 0, 1],
    ['a send without a key', 'another broker', SEND, { address: 'c:1', epoch: 3 }, 0, 1],
  ])('%s is outstanding when %s is elected', async (_what, _who, code, next, waitedMs, responded) => {
    let respond: (response: RemotingCommand) => void = () => {};
    group.now = b;
    group.responses = [
      new Promise((resolve) => {
        respond = resolve;
      }),
    ];
    const passed = group.forwarder.forward(request(code));
    group.becomes(next);
    await new Promise(setImmediate);
    expect(group.timeMs).toBe(waitedMs);
    respond(responseOf(1));
    expect(await passed).toMatchObject({ code: responded });
  });

  it('sends a held request as soon as there is a master, and does not mark it as a retry', async () => {
    group.responses = [new RemotingError('CONNECT_FAILED', 'refused')];
    await holdFor(0, request(SEND));
    expect([group.timeMs, group.again]).toEqual([20, ['no', 'no']]);
  });

  it('marks a retry for local deduplication after becoming master', async () => {
    group.now = b;
    group.responses = [new RemotingError('CONNECTION_CLOSED', 'gone')];
    const send = { ...request(SEND), extFields: { b: 'T', i: 'UNIQ_KEY\u0001k\u0002' } };
    const passed = group.forwarder.forward(send);
    group.now = 'self';
    expect(await passed).toBeUndefined();
    expect(send.extFields).toMatchObject({ [SEND_ID]: group.headers[0]?.[SEND_ID], [RESEND_FLAG]: true });
  });

  it.each([
    ['a send without a key', SEND, {}, 14, ['no']],
    ['a batch', SEND, { b: 'T', i: 'UNIQ_KEY\u0001k\u0002', m: 'true' }, 14, ['no']],
    ['a send with a key', SEND, { b: 'T', i: 'UNIQ_KEY\u0001k\u0002' }, 0, ['no', 'true']],
    ['a query', QUERY, {}, 0, ['no', 'true']],
  ])('%s with an unknown outcome', async (_what, code, extFields, responded, again) => {
    group.now = b;
    group.responses = [new RemotingError('CONNECTION_CLOSED', 'gone'), responseOf(0)];
    expect(await group.forwarder.forward({ ...request(code), extFields })).toMatchObject({ code: responded });
    expect(group.again).toEqual(again);
  });
});

it("forwards on the connection of the client's user", async () => {
  const group = new Group();
  group.now = b;
  for (const user of ['one', 'other']) {
    await group.forwarder.forward(request(QUERY), { remote: '', closed: false, user });
  }
  expect(group.users).toEqual(['one', 'other']);
});
