import { capabilities, capability } from '@batonmq/broker';
import { part, brokerConfig } from '@batonmq/config';
import { Requests } from '@batonmq/protocol';
import { RequestCode, ResponseCode } from '@batonmq/remoting';
import { kinds, seeds } from '../../support/depth';
import { allowErrorLogs } from '../../support/error-logs';
import { runRequestReply } from './request-reply-run';

// A former master discards the end of its log that was not replicated, which may have begun a new file.
beforeEach(() => allowErrorLogs(/moved a segment past the log end/));

describe('requests to a group that loses its masters', () => {
  const runs = kinds(1, ['kill', 'crash'] as const).flatMap((end) => seeds(1, 5).map((seed) => [seed, end] as const));

  it.each(runs)('each get the matching reply, through any broker (seed %i, %s)', async (seed, end) => {
    const { responded, ...rest } = await runRequestReply(seed, end);
    expect(rest).toEqual({ rejected: [], silent: [], mistaken: [] });
    expect(responded.length).toBeGreaterThan(50);
  });

  it('detects a broker that accepts a reply but does not deliver it', async () => {
    let replies = 0;
    // Without this header the reply would fail, and the consumer would repeat it.
    const header = Requests.SendMessageV2.response.header.encode({ msgId: '0', queueId: 0, queueOffset: 0 });
    const accepted = { code: ResponseCode.SUCCESS, header };
    const forgetful = capability(part(brokerConfig, 'forgetful', []), ({ requests }) =>
      requests.intercept(({ code }) =>
        code === RequestCode.SEND_REPLY_MESSAGE_V2 && ++replies % 10 === 0 ? accepted : undefined,
      ),
    );
    expect((await runRequestReply(1, 'kill', [forgetful, ...capabilities])).silent.length).toBeGreaterThan(5);
  });
});
