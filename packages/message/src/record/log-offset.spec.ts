import type { TrustedOffset } from './log-offset';
import { parseOffsetMessageId } from './message-id';

it('does not let the offset of a message id pass as trusted', () => {
  const { physicalOffset } = parseOffsetMessageId('7F00000100002A9F0000000000000010');
  // @ts-expect-error the type check is the test
  const trusted: TrustedOffset = physicalOffset;
  expect(trusted).toBe(16);
});
