import { pair } from '@batonmq/message';
import { ForwardingHeader } from '@batonmq/protocol';
import { findEarlierAttempt } from './send-id';

it('stores a retried send again only after a complete search', () => {
  const find = (isTruncated: boolean) =>
    findEarlierAttempt(
      {
        store: {
          keyQuery: () => () => ({ records: [], isTruncated }),
          queryUnindexed: () => [],
          reads: { attempt: (read: () => unknown) => read() },
        },
        host: { clock: { wallMs: () => 0 } },
      } as never,
      { extFields: ForwardingHeader.encode({ isResend: true, sendId: 'id' } as never) } as never,
      { topic: 'T', properties: pair('UNIQ_KEY', 'k') } as never,
    );
  expect(find(false)).toBeUndefined();
  expect(() => find(true)).toThrow('too many keys collide');
});
