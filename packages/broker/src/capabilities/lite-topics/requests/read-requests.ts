import type { Requests } from '@batonmq/protocol';
import { ResponseCode, type Incoming, type Response } from '@batonmq/remoting';
import { entriesOf } from '../delivery/own-records';
import type { LiteService } from '../lite-service';

const MAX_RESPONSE_BYTES = 4 * 1024 * 1024;

/**
 * Reads a lite topic without consuming it: PULL_MESSAGE and SEARCH_OFFSET_BY_TIMESTAMP with a lite topic
 * (news-5.5.md 3.1).
 */
export class ReadRequests {
  constructor(private readonly service: LiteService) {}

  /** It is never suspended, filtered or committed. */
  readonly pull = (incoming: Incoming<typeof Requests.PullMessage>) =>
    this.service.core.loadWaits.readThrough(incoming, () => this.read(incoming));

  readonly searchOffset = async ({
    header,
    request,
    peer,
    reply,
  }: Incoming<typeof Requests.SearchOffsetByTimestamp>) => {
    const { core, catalog } = this.service;
    const boundary = header.boundaryType?.toUpperCase() === 'UPPER' ? 'UPPER' : 'LOWER';
    const offset = await core.budgets.holding(request, async () => {
      const { queue, first } = await core.store.reads.complete(() =>
        catalog.bounds(header.topic, header.liteTopic ?? ''),
      );
      return Math.max(first, await core.queues.offsetByTime(queue, 0, header.timestamp, boundary, peer.user));
    });
    return reply({ offset });
  };

  private read({ header, request, peer, reply }: Incoming<typeof Requests.PullMessage>): Response {
    const { core, catalog } = this.service;
    const { topic, liteTopic = '', queueOffset, maxMsgNums } = header;
    this.service.requireReadable(topic);
    core.groups.forbidden.requireReadable(header.consumerGroup, topic);
    const { queue, first, end } = core.store.reads.attempt(() => catalog.bounds(topic, liteTopic));
    const at = (nextBeginOffset: number): Response =>
      reply({ suggestWhichBrokerId: 0, nextBeginOffset, minOffset: first, maxOffset: end });
    if (queueOffset === end) return { ...at(end), code: ResponseCode.PULL_NOT_FOUND };
    if (queueOffset < first || queueOffset > end) {
      return { ...at(queueOffset < first ? first : end), code: ResponseCode.PULL_OFFSET_MOVED };
    }
    const {
      chunks: stored,
      nextBeginOffset,
      status,
    } = core.queues.getMessages(queue, 0, queueOffset, Math.max(1, maxMsgNums), MAX_RESPONSE_BYTES);
    const reader = { parent: topic, name: header.consumerGroup };
    const chunks = entriesOf(stored, queue, reader).flatMap(({ record }) => record ?? []);
    if (chunks.length === 0) {
      return { ...at(nextBeginOffset), code: ResponseCode.PULL_RETRY_IMMEDIATELY, remark: status };
    }
    core.consumeHooks.delivering('lite', { topic, consumerGroup: header.consumerGroup }, request, peer, chunks);
    return { ...at(nextBeginOffset), remark: status, body: chunks };
  }
}
