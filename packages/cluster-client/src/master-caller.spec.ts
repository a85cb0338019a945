import { RESEND_FLAG, SEND_ID } from '@batonmq/protocol';
import {
  RemotingError,
  RequestCode,
  ResponseCode,
  type OutgoingRequest,
  type RemotingCommand,
  type RemotingErrorCode,
} from '@batonmq/remoting';
import { World } from '@batonmq/simulator';
import type { MasterCall } from './master-call';
import { MasterCaller } from './master-caller';

const never = new Promise<never>(() => {});

/** Calls a master that behaves as `first`. After a lookup there is a new master, which responds with SUCCESS. */
async function call(
  code: number,
  first: number | RemotingErrorCode | 'hangs',
  more: Partial<MasterCall> = {},
  timeoutMs = 2000,
) {
  const world = new World({ seed: 1 });
  const host = world.machine('client').boot();
  const sent: OutgoingRequest[] = [];
  let master = 'old';
  let outcome: unknown;
  let message = '';
  const invoke = async (address: string, request: OutgoingRequest): Promise<RemotingCommand> => {
    sent.push(request);
    const behavior = address === 'old' ? first : ResponseCode.SUCCESS;
    if (typeof behavior === 'number') return { code: behavior, extFields: {} } as RemotingCommand;
    return behavior === 'hangs' ? never : Promise.reject(new RemotingError(behavior, 'failed'));
  };
  new MasterCaller(host, { backoffMs: [10, 100], watchMs: 500 })
    .invoke({
      client: { invoke },
      lookup: {
        cachedMaster: () => master,
        refresh: async () => {
          master = 'new';
          return 'new';
        },
      },
      deadlineMs: host.clock.monotonicMs() + timeoutMs,
      target: () => ({ brokerName: 'a', address: master }),
      request: () => ({ code }),
      ...more,
    })
    .then(
      ({ target }) => {
        outcome = target.address;
      },
      (error: RemotingError) => {
        outcome = error.code;
        message = error.message;
      },
    );
  await world.run(2100, () => outcome !== undefined);
  return { outcome, message, sent };
}

describe('MasterCaller', () => {
  it.each([
    ['UPDATE_CONSUMER_OFFSET', 'CONNECTION_CLOSED', 'new'],
    ['UPDATE_CONSUMER_OFFSET', 'hangs', 'new'],
    ['CLONE_GROUP_OFFSET', 'CONNECTION_CLOSED', 'CONNECTION_CLOSED'],
    ['CLONE_GROUP_OFFSET', 'CONNECT_FAILED', 'new'],
    ['END_TRANSACTION', ResponseCode.SLAVE_NOT_AVAILABLE, 'new'],
    ['SEND_MESSAGE_V2', ResponseCode.SLAVE_NOT_AVAILABLE, 'old'],
    ['SEND_MESSAGE_V2', ResponseCode.SYSTEM_BUSY, 'new'],
  ] as const)('%s after %s ends with: %s', async (name, first, expected) => {
    expect((await call(RequestCode[name], first)).outcome).toBe(expected);
  });

  it('does not resend an undeclared request with an unknown outcome', async () => {
    expect((await call(31_999, 'REQUEST_TIMEOUT')).sent).toHaveLength(1);
  });

  it('marks a retried send for deduplication', async () => {
    const [first, second] = (await call(RequestCode.SEND_MESSAGE_V2, 'REQUEST_TIMEOUT')).sent;
    expect(first?.header).toEqual({ [SEND_ID]: expect.any(String) });
    expect(second?.header).toEqual({ ...first?.header, [RESEND_FLAG]: 'true' });
  });

  it('keeps the id of a relayed send', async () => {
    const request = { code: RequestCode.SEND_MESSAGE_V2, header: { [SEND_ID]: 'of-the-client' } };
    const { sent } = await call(request.code, 'REQUEST_TIMEOUT', { request: () => request });
    expect(sent.map(({ header }) => header?.[SEND_ID])).toEqual(['of-the-client', 'of-the-client']);
  });

  it('names the previous rejection if the last attempt times out', async () => {
    const busy = { code: ResponseCode.SYSTEM_BUSY, remark: 'too few replicas', extFields: {} } as RemotingCommand;
    const invoke = async (address: string): Promise<RemotingCommand> =>
      address === 'old' ? busy : Promise.reject(new RemotingError('REQUEST_TIMEOUT', 'no response'));
    expect(await call(RequestCode.SEND_MESSAGE_V2, 0, { client: { invoke } }, 25)).toMatchObject({
      outcome: 'REQUEST_TIMEOUT',
      message: expect.stringMatching(/^no response; .* code 2: too few replicas$/),
    });
  });

  it('keeps the deadline while a lookup hangs', async () => {
    expect((await call(RequestCode.SEND_MESSAGE_V2, 'hangs', { target: () => never })).outcome).toBe('NO_ROUTE');
  });
});
