import { capabilities, capability } from '@batonmq/broker';
import { part, brokerConfig } from '@batonmq/config';
import { RequestCode, ResponseCode } from '@batonmq/remoting';
import { kinds, seeds } from '../../support/depth';
import { runRequestReply } from './request-reply-run';

describe('requests to a group that loses its masters', () => {
  const runs = kinds(1, ['kill', 'crash'] as const).flatMap((end) => seeds(1, 5).map((seed) => [seed, end] as const));

  it.each(runs)('each get the matching reply, through any broker (seed %i, %s)', async (seed, end) => {
    const { responded, ...rest } = await runRequestReply(seed, end);
    expect(rest).toEqual({ rejected: [], silent: [], mistaken: [] });
    expect(responded.length).toBeGreaterThan(50);
  });

  it('detects a broker that accepts a reply but does not deliver it', async () => {
    let replies = 0;
    const forgetful = capability(part(brokerConfig, 'forgetful', []), ({ requests }) =>
      requests.intercept(({ code }) =>
        code === RequestCode.SEND_REPLY_MESSAGE_V2 && ++replies % 10 === 0 ? { code: ResponseCode.SUCCESS } : undefined,
      ),
    );
    expect((await runRequestReply(1, 'kill', [forgetful, ...capabilities])).silent.length).toBeGreaterThan(0);
  });
});
