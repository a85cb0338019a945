import { flag, header, int32, int64, optional, orElse, text } from '../header';

/** Headers of pop consumption (broker.md 14.1). */

const queue = { consumerGroup: text(), topic: text(), queueId: int32() };

export const PopMessageRequest = header('PopMessage', {
  /** queueId: negative takes from all queues */
  ...queue,
  maxMsgNums: int32(),
  invisibleTime: int64(),
  /** How long the broker may wait for a message, ms from bornTime on. */
  pollTime: int64(),
  bornTime: orElse(int64(), 0),
  /** Where a group without progress begins: 0 at the first message, 1 at the end. */
  initMode: orElse(int32(), 0),
  expType: optional(text()),
  exp: optional(text()),
  order: flag(false),
  /** The same for a request that is repeated: an ordered pop then gives the same messages again. */
  attemptId: optional(text()),
});
export const PopMessageResponse = header('PopMessageResponse', {
  popTime: orElse(int64(), 0),
  invisibleTime: orElse(int64(), 0),
  reviveQid: orElse(int32(), 0),
  restNum: orElse(int64(), 0),
  startOffsetInfo: optional(text()),
  msgOffsetInfo: optional(text()),
  orderCountInfo: optional(text()),
});

export const PeekMessageRequest = header('PeekMessage', { ...queue, maxMsgNums: int32() });

export const AckMessageRequest = header('AckMessage', { ...queue, extraInfo: text(), offset: int64() });

export const ChangeInvisibleTimeRequest = header('ChangeInvisibleTime', {
  ...queue,
  extraInfo: text(),
  offset: int64(),
  /** From now on, ms. */
  invisibleTime: int64(),
  /** Since 5.5: when it comes again, that does not count as a further attempt. */
  suspend: optional(flag(false)),
});
export const ChangeInvisibleTimeResponse = header('ChangeInvisibleTimeResponse', {
  popTime: orElse(int64(), 0),
  invisibleTime: orElse(int64(), 0),
  reviveQid: orElse(int32(), 0),
});

export const NotificationRequest = header('Notification', {
  ...queue,
  pollTime: int64(),
  bornTime: orElse(int64(), 0),
  order: flag(false),
  attemptId: optional(text()),
});
export const NotificationResponse = header('NotificationResponse', { hasMsg: flag(false), pollingFull: flag(false) });

export const PollingInfoRequest = header('PollingInfo', queue);
export const PollingInfoResponse = header('PollingInfoResponse', { pollingNum: int32() });
