import { decodeMessages, encodeBatch, encodeProperties, lmqOffsetOf } from '@batonmq/message';
import { Requests as R, parsePopHandle, withHandles, formatPopHandle, type PopHandle } from '@batonmq/protocol';
import { ResponseCode, decodeReply, type OutgoingRequest, type RemotingCommand } from '@batonmq/remoting';
import { SKIPPED, masked, withJson, withMessages, type Observation } from './observation';
import { MOVED_OFFSET, type Operation } from './operations';
import {
  COMMIT_FLAG,
  INVISIBLE_MS,
  ORDERED_POPPERS,
  POPPERS,
  PULLERS,
  SEND_FIELDS,
  SUBSCRIPTION_FLAG,
  type Subject,
} from './subject';

const { SUCCESS } = ResponseCode;
const FUTURE_MS = 4e12;

interface Receipt {
  readonly consumerGroup: string;
  readonly offset: number;
  extraInfo: string;
}

/** Performs the operations of remoting clients on a subject. */
export class RemotingOperations {
  private readonly popped: Receipt[] = [];
  // The next two avoid listed differences that would show only in later responses.
  private isResetPending = false;
  private hasEmptyPull = false;

  constructor(private readonly subject: Subject) {}

  async perform(operation: Exclude<Operation, { type: `grpc${string}` }>): Promise<Observation> {
    const { subject, popped } = this;
    const queue = { topic: subject.topic, queueId: 'queueId' in operation ? operation.queueId : 0 };
    const byGroup = { ...queue, consumerGroup: PULLERS, group: PULLERS };
    const order = 'order' in operation && operation.order;
    // A request from the future is never rejected as late.
    const timing = { pollTime: 0, bornTime: Date.now() + 60_000, invisibleTime: INVISIBLE_MS };
    const polled = { ...queue, ...timing, order, consumerGroup: order ? ORDERED_POPPERS : POPPERS };
    switch (operation.type) {
      case 'move':
        await subject.move();
        return { code: SUCCESS };
      case 'send':
        return subject.sending(1, ([id = '']) => {
          const header = this.sendHeader({
            UNIQ_KEY: id,
            TAGS: operation.tag,
            KEYS: operation.tag,
            [operation.property]: '42',
          });
          return this.observe(R.SendMessageV2.request(header, Buffer.from(`message ${id}`)));
        });
      case 'sendBatch':
        // The messages of a batch get no LMQ offsets.
        if (subject.kind === 'lmq') return SKIPPED;
        return subject.sending(2, (ids) => {
          const messages = ids.map((id) => ({
            body: Buffer.from(`message ${id}`),
            properties: encodeProperties(new Map(Object.entries({ UNIQ_KEY: id, TAGS: operation.tag }))),
          }));
          const header = { ...this.sendHeader({ WAIT: 'true' }), batch: true };
          return this.observe(R.SendBatchMessage.request(header, encodeBatch(messages)));
        });
      case 'pull':
        return this.pull(operation);
      case 'sendBack': {
        // A listed difference would damage RocketMQ's LMQ.
        if (subject.kind === 'lmq' || subject.storedAtLeader === 0) return SKIPPED;
        const first = subject.leader === 'broker-a' ? 0 : MOVED_OFFSET;
        const { body = Buffer.alloc(0) } = await subject.read(
          queue.topic,
          first + (operation.nth % subject.storedAtLeader),
        );
        const offset = decodeMessages(body)[0]?.physicalOffset ?? -1;
        const header = { group: PULLERS, offset, originTopic: queue.topic, delayLevel: -1, unitMode: false };
        return subject.deadLettering(PULLERS, () => this.observe(R.ConsumerSendMsgBack.request(header)));
      }
      case 'queryKey': {
        const header = { topic: subject.parent, key: operation.tag, maxNum: 32 };
        const request = R.QueryMessage.request({ ...header, beginTimestamp: 0, endTimestamp: FUTURE_MS });
        return this.observe(request, withMessages);
      }
      case 'commit':
        return this.observe(R.UpdateConsumerOffset.request({ ...byGroup, commitOffset: operation.offset }));
      case 'queryOffset':
        return this.observe(R.QueryConsumerOffset.request({ ...byGroup, setZeroIfNotFound: operation.zeroIfNone }));
      case 'maxOffset':
        return this.observe(R.GetMaxOffset.request(queue));
      case 'minOffset':
        return this.observe(R.GetMinOffset.request(queue));
      case 'earliestTime':
        return this.observe(R.GetEarliestMsgStoreTime.request(queue));
      case 'searchOffset': {
        const { isFuture, boundaryType } = operation;
        const timestamp = isFuture ? FUTURE_MS : 0;
        return this.observe(R.SearchOffsetByTimestamp.request({ ...queue, timestamp, boundaryType }));
      }
      case 'consumeStats':
        return this.observe(R.GetConsumeStats.request(byGroup), ({ body }) => {
          const text = this.hasEmptyPull ? String(body).replaceAll(/("pullOffset":)-?\d+/g, '$1 0') : String(body);
          return withJson({ body: Buffer.from(text) });
        });
      case 'topicStats':
        return this.observe(R.GetTopicStatsInfo.request(queue));
      case 'timeSpan':
        return this.observe(R.QueryConsumeTimeSpan.request(byGroup));
      case 'reset': {
        const { to } = operation;
        // A listed difference that would change all later responses.
        if (to === subject.storedAtLeader + 1) return SKIPPED;
        const target = typeof to === 'number' ? { offset: to } : { queueId: -1 };
        const header = { ...byGroup, ...target, timestamp: to === 'start' ? 0 : -1, isForce: true };
        const observed = await this.observe(R.InvokeBrokerToResetOffset.request(header));
        this.isResetPending ||= observed.code === SUCCESS;
        return observed;
      }
      case 'assignment': {
        const body = { ...polled, clientId: 'client', strategyName: 'AVG', messageModel: 'CLUSTERING' };
        const mode = { topic: queue.topic, consumerGroup: POPPERS, mode: 'POP', popShareQueueNum: 0 } as const;
        await subject.ask(R.SetMessageRequestMode.request({}, mode));
        return this.observe(R.QueryAssignment.request({}, body));
      }
      case 'pop': {
        const { count: maxMsgNums, fromEnd, filter: exp } = operation;
        const header = { ...polled, maxMsgNums, initMode: Number(fromEnd), expType: 'TAG', exp };
        return this.observe(R.PopMessage.request(header), (response) => {
          const reply = decodeReply(R.PopMessage, response);
          for (const { handle, message } of withHandles(decodeMessages(reply.body), reply.header, subject.leader)) {
            const offset = lmqOffsetOf(encodeProperties(message.properties), queue.topic) ?? message.queueOffset;
            const extraInfo = formatPopHandle({ ...(parsePopHandle(handle) as PopHandle), queueOffset: offset });
            popped.push({ consumerGroup: header.consumerGroup, extraInfo, offset });
          }
          return withMessages(response);
        });
      }
      case 'peek':
        return this.observe(R.PeekMessage.request({ ...polled, maxMsgNums: operation.count }), withMessages);
      case 'notification':
        return this.observe(R.Notification.request(polled));
      case 'ack': {
        const receipt = popped[operation.nth % popped.length];
        return receipt ? this.observe(R.AckMessage.request({ ...queue, ...receipt })) : SKIPPED;
      }
      case 'prolong': {
        const receipt = popped[operation.nth % popped.length];
        return receipt ? this.prolong(receipt) : SKIPPED;
      }
    }
  }

  private async pull(operation: Extract<Operation, { type: 'pull' }>): Promise<Observation> {
    const { queueId, offset, count, filter } = operation;
    const { topic, leader } = this.subject;
    // After a move, RocketMQ would store the logical offset as a physical one, which is listed too.
    const commits = operation.commits && !this.isResetPending && leader === 'broker-a';
    this.isResetPending &&= queueId !== 0;
    const request = R.PullMessage.request({
      consumerGroup: PULLERS,
      topic,
      queueId,
      queueOffset: offset,
      maxMsgNums: count,
      commitOffset: offset,
      subscription: filter,
      expressionType: 'TAG',
      subVersion: 0,
      suspendTimeoutMillis: 0,
      sysFlag: SUBSCRIPTION_FLAG | (commits ? COMMIT_FLAG : 0),
    });
    const observed = await this.observe(request, withMessages);
    this.hasEmptyPull ||= observed.code !== SUCCESS;
    return observed;
  }

  /** Changes the invisible time, and updates the receipt as a client does. */
  private async prolong(receipt: Receipt): Promise<Observation> {
    const type = R.ChangeMessageInvisibleTime;
    const header = { topic: this.subject.topic, queueId: 0, invisibleTime: INVISIBLE_MS, ...receipt };
    return this.observe(type.request(header), (response) => {
      const { popTime, invisibleTime, reviveQid: reviveQueueId } = type.response.header.of(response);
      const handle = { ...(parsePopHandle(receipt.extraInfo) as PopHandle), startOffset: receipt.offset };
      receipt.extraInfo = formatPopHandle({ ...handle, popTime, invisibleTime, reviveQueueId });
      // For an ordered message, it includes the time since the pop.
      const hours = Math.round(invisibleTime / INVISIBLE_MS);
      return { header: masked('', { ...response.extFields, invisibleTime: `${hours} h` }) };
    });
  }

  private sendHeader(own: Record<string, string>) {
    const { parent: topic, routing } = this.subject;
    const properties = encodeProperties(new Map(Object.entries({ ...own, ...routing })));
    return { ...SEND_FIELDS, topic, properties };
  }

  /** @param more reads the body of a successful response */
  private async observe(
    request: OutgoingRequest,
    more: (response: RemotingCommand) => object = withJson,
  ): Promise<Observation> {
    const response = await this.subject.ask(request);
    const { code, extFields } = response;
    return { code, header: masked('', extFields), ...(code === SUCCESS && more(response)) };
  }
}
