import { sendRequests } from '@batonmq/protocol';
import { variantOf } from '@batonmq/protocol/internals';
import { RequestCode, type Peer, type RemotingCommand } from '@batonmq/remoting';
import {
  MemoryBudget,
  preparsedBytes,
  relayedRequest,
  retainedBytes,
  type Reservation,
} from '@batonmq/remoting/internals';

/** The promises, closures and timer of a relayed request. */
const CALL_BYTES = 2048;
/** A user's share must have room for many of the largest requests. */
const MIN_BYTES = 256 << 20;

/** These have their own budget, so that no number of sends or polls gets one rejected. */
const SETTLING = new Set<number>([
  RequestCode.ACK_MESSAGE,
  RequestCode.BATCH_ACK_MESSAGE,
  RequestCode.CHANGE_MESSAGE_INVISIBLETIME,
  RequestCode.UPDATE_CONSUMER_OFFSET,
  RequestCode.CONSUMER_SEND_MSG_BACK,
  RequestCode.END_TRANSACTION,
  RequestCode.LOCK_BATCH_MQ,
  RequestCode.UNLOCK_BATCH_MQ,
  RequestCode.HEART_BEAT,
]);

/** Limits the memory of the requests that the remoting port keeps until their response, to repeat them after a failover. */
export class RequestsInFlight {
  private readonly settling: MemoryBudget;
  private readonly others: MemoryBudget;

  constructor(maxClientStateBytes: number) {
    const bytes = Math.max(MIN_BYTES, 4 * maxClientStateBytes);
    this.settling = new MemoryBudget(bytes);
    this.others = new MemoryBudget(bytes);
  }

  get rejections(): number {
    return this.settling.rejections + this.others.rejections;
  }

  /** @throws RequestRejected SYSTEM_BUSY */
  reserve(request: RemotingCommand, { user, id }: Pick<Peer, 'user' | 'id'>): Reservation {
    const isSettling = SETTLING.has(request.code);
    // A body keeps its whole network buffer alive, but hundreds of these brief requests can share one.
    const sharesBuffer = isSettling || variantOf(sendRequests, request.code) !== undefined;
    const { header, body = [] } = relayedRequest(request);
    let bytes = CALL_BYTES + retainedBytes(header) + retainedBytes(request.remark);
    for (const chunk of Buffer.isBuffer(body) ? [body] : body)
      bytes += sharesBuffer ? chunk.length + preparsedBytes(chunk) : retainedBytes(chunk);
    return (isSettling ? this.settling : this.others).payer(user || undefined, id).reserve(bytes);
  }
}
