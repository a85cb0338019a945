import { codeOf, textOf } from '@batonmq/host';
import { isCompressed } from '@batonmq/message';
import { Requests } from '@batonmq/protocol';
import type { Incoming } from '@batonmq/remoting';
import { ClientError, responseCodeOf } from '../errors';
import { readDeliveries, unreadableBodyError } from '../message/received';
import { failureOf } from '../session/events';
import type { Session } from '../session/session';
import type { ProducerOptions, SendReceipt, TransactionResolution } from './options';
import { onBroker } from './queue-selector';
import type { Sender } from './sender';

const OUTCOMES = { commit: 8, rollback: 12 };

/** Identifies a half message on the broker. */
interface HalfMessage {
  readonly topic: string;
  readonly bname: string | undefined;
  readonly tranStateTableOffset: number;
  readonly commitLogOffset: number;
  readonly msgId: string;
}

/** Commits and rolls back transactions, and handles transaction checks (broker.md 13). */
export class Transactions {
  constructor(
    private readonly session: Session,
    private readonly sender: Sender,
    private readonly options: ProducerOptions,
    private readonly group: string,
  ) {
    session.remoting.handle(Requests.CheckTransactionState, (check) => {
      this.handleCheck(check).catch((error: unknown) =>
        session.events.report(failureOf('the transaction check', error)),
      );
      return undefined;
    });
  }

  /** @throws ClientError SEND_FAILED, BAD_OPTION; the broker then checks back later, unless a check has decided */
  async end(topic: string, receipt: SendReceipt, resolution: TransactionResolution): Promise<void> {
    if (resolution === 'unknown') return;
    const { messageId: msgId, offsetMessageId, queueOffset, brokerName: bname } = receipt;
    const commitLogOffset = Number.parseInt(offsetMessageId.slice(-16), 16);
    const request = this.request(
      { topic, bname, tranStateTableOffset: queueOffset, commitLogOffset, msgId },
      resolution,
      false,
    );
    // The half message has the same offsets on every replica, so the request is valid for a new master.
    try {
      await this.sender.untilAcknowledged(topic, onBroker(bname), () => request);
    } catch (error) {
      // No check follows one that has rolled the message back, so only the application can still deliver it.
      if (resolution !== 'commit' || codeOf(error) !== 'SEND_FAILED') throw error;
      throw new ClientError('SEND_FAILED', `the commit of message ${msgId} is not confirmed: ${textOf(error)}`, {
        cause: error,
        responseCode: responseCodeOf(error),
        hint: "the next transaction check decides; if one may have answered 'rollback' already, send the message again",
      });
    }
  }

  /** Responds on the same connection: RocketMQ 4 omits the broker name, and a replaced master needs no response. */
  private async handleCheck({ header, body, peer }: Incoming<typeof Requests.CheckTransactionState>): Promise<void> {
    const { checkTransaction } = this.options;
    if (checkTransaction === undefined) return;
    const { tranStateTableOffset, commitLogOffset, msgId, bname } = header;
    const [message] = readDeliveries(body, bname ?? '', this.session.host.compression);
    if (message === undefined) return;
    if (isCompressed(message)) throw unreadableBodyError();
    const resolution = await checkTransaction(message);
    if (resolution === 'unknown') return;
    const half = {
      topic: message.topic,
      bname,
      tranStateTableOffset,
      commitLogOffset,
      msgId: msgId ?? message.messageId,
    };
    await this.session.invokePeer(peer, this.request(half, resolution, true));
  }

  private request(half: HalfMessage, resolution: keyof typeof OUTCOMES, fromTransactionCheck: boolean) {
    // Not a rollback: the local transaction may have committed.
    if (!Object.hasOwn(OUTCOMES, resolution)) {
      throw new ClientError(
        'BAD_OPTION',
        `a transaction must return 'commit', 'rollback' or 'unknown', found ${String(resolution)}`,
        { hint: 'the message stays pending until checkTransaction resolves it' },
      );
    }
    return Requests.EndTransaction.request({
      ...half,
      producerGroup: this.group,
      commitOrRollback: OUTCOMES[resolution],
      fromTransactionCheck,
      transactionId: half.msgId,
    });
  }
}
