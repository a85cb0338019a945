import { NotCached, dispatchTicks, reservedHoursOf } from '@batonmq/broker-store/internals';
import { codeOf, errorFields, type Cancel, type Host, type Scope } from '@batonmq/host';
import { Requests } from '@batonmq/protocol';
import { ResponseCode, type OutgoingRequest } from '@batonmq/remoting';
import {
  decodeMessage,
  numberOf,
  pair,
  propertyOf,
  withoutProperty,
  HALF_TOPIC,
  readdressed,
  withEditedProperties,
  withMoreProperties,
  type StoredMessage,
} from '@batonmq/message';
import type { ClientConnection } from '../../core/clients/client-registry';
import type { BrokerCore } from '../../core/core';
import type { Now } from '../../state/state-machine';
import { WriteBacklog } from '../../state/write-backlog';
import { CheckQueue } from './check-queue';
import { FREQUENT_CHECKS, nextStep } from './check-schedule';
import { discard } from './discard';
import { CHECK_TIMES, type Half } from './half-message';
import { ProducerSearch } from './producer-search';
import type { Checks, TransactionLeader } from './transaction-leader';
import type { TransactionService } from './transaction-service';
import { isForDeletedTopic } from '../../core/records/destination';
import { offsetIdOf } from '../../core/records/offset-id';

export interface TransactionCheckOptions {
  readonly brokerName: string;
  readonly transactionTimeOut: number;
  readonly transactionCheckMax: number | undefined;
  readonly transactionCheckInterval: number;
  /** Hours. */
  readonly fileReservedTime: number | undefined;
}

const SCANNED_PER_TICK = 4096;
const CHECKS_PER_TICK = 64;
const BYTES_PER_TICK = 4 << 20;
/** The cost of checking the permission of one producer, in bytes read. */
const PRODUCER_COST = 1024;
/**
 * Checks include the message, so this bounds what is buffered for a user's stalled producers. The rest wait for
 * later rounds.
 */
const BYTES_PER_ROUND = 16 << 20;
/** When a check is tried again if its connection had no room, as after the checks of other topics to the same proxy. */
const RESEND_MS = 500;
/** How long a proxy may take to say whether it has passed a check on. */
const CONFIRM_MS = 10_000;

/**
 * Asks producers for the state of unresolved transactions. It discards one that expires, reaches `transactionCheckMax`
 * or must make room. Rounds do not count if the check was not sent to a producer or the decision could not be stored.
 * @source TransactionalMessageServiceImpl.check, AbstractTransactionalMessageCheckListener
 */
export class TransactionCheck {
  private cancelTick: Cancel = () => {};
  private tickBytes = 0;
  private cancelResend: Cancel | undefined;
  private queue = new CheckQueue();
  /** Whose transactions are in the queue. */
  private scanning: TransactionLeader | undefined;
  /** In this round, by `accountOf`. */
  private readonly sentBytes = new Map<string, number>();
  /** The same for checks that found no room, since the last resend. They were read from the log all the same. */
  private readonly refusedBytes = new Map<string, number>();
  private readonly producers: ProducerSearch;
  private discards: WriteBacklog;
  /** Due in this round, but not sent or discarded. */
  private unsent: Half[] = [];
  /**
   * Beyond the bytes of this round. They come first in the next, or undecided older ones would use those bytes up
   * again.
   */
  private postponed: Half[] = [];
  private roundNumber = 0;
  /** Those that had all frequent checks before this round, newest first. */
  private displaceable: Half[] = [];

  constructor(
    private readonly deps: Pick<BrokerCore, 'store' | 'topics' | 'clients' | 'acks' | 'publishers'> & {
      readonly host: Pick<Host, 'log'>;
    },
    private readonly transactions: TransactionService,
    private readonly options: TransactionCheckOptions,
  ) {
    this.discards = new WriteBacklog(deps.store);
    this.producers = new ProducerSearch(deps, (checks) => {
      this.tickBytes += checks * PRODUCER_COST;
    });
  }

  lead(scope: Scope): void {
    // Not `every`: the interval can change at runtime.
    scope.timers.after(this.options.transactionCheckInterval, () => {
      this.lead(scope);
      this.round();
    });
  }

  /**
   * Discards the oldest transaction that has had the frequent checks, unless `transactionCheckMax` promises more. Its
   * room is free at once.
   * @returns whether there was one
   */
  displaceOldest(): boolean {
    const { leader } = this.transactions;
    if (leader === undefined || leader !== this.scanning) return false;
    for (let half = this.displaceable.pop(); half !== undefined; half = this.displaceable.pop()) {
      if (leader.hasEnded(half) || this.transactions.isDisplaced(half)) continue;
      this.transactions.displace(half);
      this.examineSoon(half);
      return true;
    }
    return false;
  }

  private round(): void {
    const { leader } = this.transactions;
    if (leader === undefined || this.deps.acks.rejection() !== undefined) return;
    if (this.scanning !== leader) {
      this.queue = new CheckQueue();
      this.discards = new WriteBacklog(this.deps.store);
      this.postponed = [];
    }
    this.scanning = leader;
    this.cancelResend?.();
    this.cancelResend = undefined;
    this.sentBytes.clear();
    this.refusedBytes.clear();
    this.producers.refresh();
    this.unsent = [];
    this.roundNumber++;
    const open = [...leader.open()];
    const hasMaximum = this.options.transactionCheckMax !== undefined;
    this.displaceable = hasMaximum ? [] : open.filter((half) => leader.countOf(half) >= FREQUENT_CHECKS).reverse();
    this.queue.beginRound(new Set([...this.postponed.splice(0), ...open]));
    this.scan(leader);
  }

  private scan(leader: TransactionLeader): void {
    const { timers } = leader.log.scope;
    let looked = 0;
    let checked = 0;
    const loading = new Map<Half, Promise<unknown>>();
    this.cancelTick();
    this.tickBytes = 0;
    const hasMore = this.queue.serve((half) => {
      try {
        if (!leader.hasEnded(half)) checked += this.examine(half, leader.checksOf(half), leader.log.now());
      } catch (error) {
        if (error instanceof NotCached) loading.set(half, error.loaded);
        else this.deps.host.log.error({ ...errorFields(error) }, 'transaction check failed; retrying next round');
      }
      return ++looked < SCANNED_PER_TICK && checked + loading.size < CHECKS_PER_TICK && this.tickBytes < BYTES_PER_TICK;
    });
    this.queue.putBack([...loading.keys()]);
    if (loading.size > 0) this.scanAfter(Promise.all(loading.values()), leader);
    else if (hasMore) this.cancelTick = timers.after(1, () => this.scan(leader));
    else this.producers.refresh();
    if (this.unsent.length > 0) this.cancelResend ??= timers.after(RESEND_MS, () => this.resend(leader));
  }

  private scanAfter(loaded: Promise<unknown>, leader: TransactionLeader): void {
    let isCancelled = false;
    this.cancelTick = () => {
      isCancelled = true;
    };
    void loaded.then(() => {
      if (!isCancelled && !leader.log.scope.hasEnded) this.scan(leader);
    });
  }

  private resend(leader: TransactionLeader): void {
    this.cancelResend = undefined;
    this.refusedBytes.clear();
    this.unsent = this.queue.resend(this.unsent);
    this.scan(leader);
  }

  /** Store timestamps stay in the future after a clock was ahead. */
  private hasWaited({ storeTimestamp }: Half, { countdown }: Checks, delayMs: number, now: Now): boolean {
    return countdown.remainingMs(storeTimestamp, delayMs, now) <= 0;
  }

  /** Older than the retention. The time for all checks must have passed too, or a clock step would discard it. */
  private isExpired(half: Half, checks: Checks, now: Now): boolean {
    const { transactionCheckMax = FREQUENT_CHECKS, transactionCheckInterval } = this.options;
    const observedMs = now.monotonicMs - checks.seenMs;
    return (
      this.hasWaited(half, checks, reservedHoursOf(this.options) * 3_600_000, now) &&
      observedMs > transactionCheckMax * transactionCheckInterval
    );
  }

  private endMissing(half: Half): 1 {
    this.deps.host.log.error({ offset: half.offset }, 'half message expired from the commit log');
    this.transactions.ended(half, 'discard');
    return 1;
  }

  /** @returns 1 if it read the log or checked permissions, which counts against the tick's budget; otherwise 0 */
  private examine(half: Half, checks: Checks, now: Now): number {
    const { store, clients, topics } = this.deps;
    if (isForDeletedTopic(topics, half.realTopic, half.physicalOffset)) {
      this.transactions.ended(half, 'discard');
      return 1;
    }

    const tooOld = this.isExpired(half, checks, now);
    // It would otherwise hold all later files, although it can no longer be delivered.
    if (half.physicalOffset < store.log.minOffset()) return this.endMissing(half);
    if (!tooOld && !this.hasWaited(half, checks, half.immunityMs ?? this.options.transactionTimeOut, now)) return 0;
    const step = nextStep(checks.count, this.roundNumber - (checks.lastRound ?? 0), this.options.transactionCheckMax);
    const shouldDiscard = tooOld || step === 'discard' || this.transactions.isDisplaced(half);
    if (!shouldDiscard && step === 'wait') return 0;
    const producer = shouldDiscard ? undefined : this.producers.next(half, checks.lastPeerId);
    if (!shouldDiscard && producer === undefined) {
      return clients.producerGroup(half.producerGroup) === undefined ? 0 : 1;
    }

    const account = producer === undefined ? '' : this.accountOf(producer, half);
    const sentBytes = this.sentBytes.get(account) ?? 0;
    if (producer !== undefined && sentBytes >= BYTES_PER_ROUND) {
      this.postponed.push(half);
      return 1;
    }

    const refusedBytes = this.refusedBytes.get(account) ?? 0;
    if (producer === undefined ? this.discards.isFull() : sentBytes + refusedBytes >= BYTES_PER_ROUND) {
      this.unsent.push(half);
      return 1;
    }

    const record = store.reads.attempt(() => store.recordAtTrustedOffset(half.physicalOffset));
    if (record === undefined) return tooOld ? this.endMissing(half) : 1;

    this.tickBytes += record.length;
    const message = decodeMessage(record);
    if (producer === undefined) {
      // At half the pace at which their keys are indexed, because all consumers wait behind the copies.
      this.tickBytes += 2 * BYTES_PER_TICK * dispatchTicks(record.length, message.properties.length);
      const put = discard(this.deps, this.transactions, half, message);
      if (put.status === 'PUT_OK') this.discards.add(put.physicalOffset, put.endOffset);
      return 1;
    }

    const request = this.checkRequest(half, message, numbered(record, message, checks));
    // The sender chooses the id, which escaping can make much larger than the record.
    const headerBytes = Buffer.byteLength(JSON.stringify(request.header));
    this.tickBytes += headerBytes;
    checks.lastPeerId = producer.peer.id;

    const bytes = headerBytes + record.length;
    if (producer.confirmsChecks) {
      addBytes(this.sentBytes, account, bytes);
      this.countIfConfirmed(producer.peer.invoke(request, CONFIRM_MS), half, checks, account, bytes);
    } else if (producer.peer.oneway(request)) {
      addBytes(this.sentBytes, account, bytes);
      this.count(checks);
    } else {
      this.sendLater(half, account, bytes);
    }
    return 1;
  }

  /** A proxy can be registered for producers that it cannot reach, because their telemetry streams are closed. */
  private countIfConfirmed(
    response: Promise<{ code: number }>,
    half: Half,
    checks: Checks,
    account: string,
    bytes: number,
  ): void {
    response.then(
      ({ code }) => {
        if (code === ResponseCode.SUCCESS) this.count(checks);
      },
      (error: unknown) => {
        // A connection without room refuses at once, so this is still the same round. Other failures wait for the next.
        if (codeOf(error) !== 'TOO_MANY_REQUESTS') return;
        addBytes(this.sentBytes, account, -bytes);
        this.sendLater(half, account, bytes);
      },
    );
  }

  private count(checks: Checks): void {
    checks.count++;
    checks.lastRound = this.roundNumber;
  }

  private sendLater(half: Half, account: string, bytes: number): void {
    addBytes(this.refusedBytes, account, bytes);
    this.examineSoon(half);
  }

  private examineSoon(half: Half): void {
    const leader = this.scanning;
    this.unsent.push(half);
    this.cancelResend ??= leader?.log.scope.timers.after(RESEND_MS, () => this.resend(leader));
  }

  /** Whose bytes a check counts against. A proxy, which may publish anywhere, serves the users of many topics. */
  private accountOf(producer: ClientConnection, { realTopic, sender }: Half): string {
    if (sender !== undefined && this.deps.publishers !== undefined) return `sender ${sender}`;
    const isShared = this.deps.publishers !== undefined && this.producers.mayPublish(producer, HALF_TOPIC);
    return isShared ? `topic ${realTopic}` : `user ${producer.principal.username ?? ''}`;
  }

  /** Builds CHECK_TRANSACTION_STATE (39). The producer responds with END_TRANSACTION. */
  private checkRequest(half: Half, message: StoredMessage, record: Buffer): OutgoingRequest {
    const uniqueKey = propertyOf(message.properties, 'UNIQ_KEY');
    const topic = propertyOf(message.properties, 'REAL_TOPIC') ?? '';
    return Requests.CheckTransactionState.request(
      {
        // Clients echo this topic in END_TRANSACTION, which needs Pub permission on it. RocketMQ sends the half topic,
        // on which users have no permission.
        topic,
        tranStateTableOffset: half.offset,
        commitLogOffset: half.physicalOffset,
        msgId: uniqueKey,
        transactionId: uniqueKey,
        offsetMsgId: offsetIdOf(message.storeHost, half.physicalOffset),
        bname: this.options.brokerName,
      },
      readdressed(record, topic, numberOf(message.properties, 'REAL_QID') ?? 0),
    );
  }
}

/**
 * Adds the number of this check, from which listeners decide when to give up. RocketMQ stores the half message again
 * with each number, so one that it has checked before continues from there. Our count begins again at a new master.
 */
function numbered(record: Buffer, { properties }: StoredMessage, { count }: Checks): Buffer {
  const earlier = Math.max(0, numberOf(properties, CHECK_TIMES) ?? 0);
  const plain = withEditedProperties(record, (all) => withoutProperty(all, CHECK_TIMES));
  // The properties of a message may be too long for one more.
  return withMoreProperties(plain, pair(CHECK_TIMES, String(earlier + count + 1))) ?? record;
}

function addBytes(byAccount: Map<string, number>, account: string, bytes: number): void {
  byAccount.set(account, (byAccount.get(account) ?? 0) + bytes);
}
