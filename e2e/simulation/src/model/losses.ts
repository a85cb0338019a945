import { DLQ_PREFIX, RETRY_PREFIX } from '@batonmq/message';
import { BROKER_NAME } from '@batonmq/testing';
import { bodyOf, type BrokerAck, type History } from '../history';
import type { Disruptions } from './disruptions';
import type { Guarantee, Hazard } from './guarantees';
import { hazardsOf, type Election } from './hazards';
import type { WrittenRecord, WrittenRecords } from './written-records';

/**
 * The records that are gone and that the table of guarantees allows to be gone. The checks expect everything else:
 * a record that is discarded without such a reason excuses nothing.
 */
export class Losses {
  private readonly lost: (WrittenRecord & { readonly hazards: readonly Hazard[]; readonly lackingEpoch: number })[] =
    [];
  private readonly elections: Election[] = [];
  private readonly lostPlaces = new Set<string>();
  private guarantee: Guarantee | undefined;
  private logs: readonly Pick<WrittenRecords, 'all' | 'takeDiscarded'>[] = [];
  private mayContinueCutOff = false;

  /** @param inspect runs a function that reads the brokers' logs */
  constructor(
    private readonly disruptions: Disruptions,
    private readonly inspect = <T>(read: () => T): T => read(),
  ) {}

  /**
   * Until this is called, nothing may be lost.
   * @param mayContinueCutOff whether the brokers' settings let a master serve while it is cut off
   */
  allow(guarantee: Guarantee, logs: Losses['logs'], mayContinueCutOff: boolean): void {
    this.guarantee = guarantee;
    this.logs = logs;
    this.mayContinueCutOff = mayContinueCutOff;
  }

  /** Call for each election that names a master, in order. */
  elected(election: Election): void {
    this.elections.push(election);
  }

  get count(): number {
    return this.update().length;
  }

  /** Whether a record that was written in this period is lost. */
  between(fromMs: number, toMs = Infinity): boolean {
    return this.update().some(({ atMs }) => atMs >= fromMs && atMs <= toMs);
  }

  /** The same for topics, groups and other metadata, which every member has before a change is confirmed. */
  ofMetadata(fromMs: number, toMs = Infinity): boolean {
    const isSevere = (hazard: Hazard): boolean =>
      hazard === 'forced-election' || this.guarantee?.loses[hazard] === 'unsynced';
    return this.update().some(({ atMs, hazards }) => atMs >= fromMs && atMs <= toMs && hazards.some(isSevere));
  }

  /** Whether a record of this message is lost that was written by `untilMs`. */
  includes(topic: string, body: string, untilMs = Infinity): boolean {
    return this.update().some((record) => record.atMs <= untilMs && isOf(record, topic, body));
  }

  /**
   * Whether a replaced master has acknowledged this message while it continued cut off (docs/internals/replication.md,
   * "Fencing"). Such a message is lost, but `includes` finds that only while the successor serves.
   */
  isFromReplacedMaster({ brokerAcks }: History, topic: string, body: string): boolean {
    const records = this.logs.flatMap(({ all }) => all.filter((record) => isOf(record, topic, body)));
    return records.some(({ group, broker, epoch, endOffset }) => {
      const ack = brokerAcks.find((one) => one.broker === broker && one.epoch === epoch && one.endOffset === endOffset);
      const isReplaced = this.elections.some(
        (one) => one.group === group && one.epoch > epoch && one.elected !== broker,
      );
      return ack?.isCutOff === true && isReplaced;
    });
  }

  /**
   * Whether only masters that had been replaced, and continued cut off, put this message into its topic. Such a master
   * cannot know of a recall or rollback that its successor has confirmed.
   */
  isOnlyFromReplacedMasters(topic: string, body: string): boolean {
    if (!this.mayContinueCutOff) return false;
    const isCopy = (record: WrittenRecord): boolean => record.message.topic === topic && isOf(record, topic, body);
    const copies = this.logs.flatMap(({ all }) => all.filter(isCopy));
    const wasReplaced = ({ group, broker, epoch, atMs }: WrittenRecord): boolean =>
      this.elections.some(
        (one) => one.group === group && one.epoch > epoch && one.elected !== broker && one.atMs < atMs,
      );
    return copies.length > 0 && copies.every(wasReplaced);
  }

  /** Whether a lost record had this queue offset, in the first replica group. */
  hasOffset(topic: string, queueId: number, offset: number): boolean {
    return this.count > 0 && this.lostPlaces.has(`${BROKER_NAME} ${topic} ${queueId}@${offset}`);
  }

  /**
   * Whether a consumer that keeps its own offset may miss a message that is in the log: it has the queue offset of a
   * lost one, or the consumer sent it back for a retry and that copy is lost.
   */
  mayBeSkipped(topic: string, body: string): boolean {
    if (this.count === 0) return false;
    if (this.lost.some((record) => isOf(record, topic, body) && isSentBack(record))) return true;
    const hasReusedOffset = (record: WrittenRecord): boolean =>
      isOf(record, topic, body) && placesOf(record).some((place) => this.lostPlaces.has(place));
    return this.logs.some(({ all }) => all.some(hasReusedOffset));
  }

  /**
   * The losses that replication lag does not explain. A successor may lack what was acknowledged until its election,
   * and for as long afterwards as the old master's lease could last.
   */
  beyondLag(history: History, leaseMs: number): string[] {
    return this.acksOfLost(history).flatMap(({ ack, record }) => {
      const { broker, epoch, acceptedMs, isCutOff } = ack;
      const last = this.elections.findLast((one) => one.group === record.group && one.atMs + leaseMs < acceptedMs);
      if (last === undefined || last.epoch <= epoch || last.elected === broker) return [];
      if (isCutOff || record.hazards.includes('forced-election')) return [];
      return [
        `${broker} accepted and acknowledged a message ${Math.round(acceptedMs - last.atMs)} ms after the election of ${last.elected}`,
      ];
    });
  }

  private acksOfLost({ brokerAcks }: History): { ack: BrokerAck; record: Losses['lost'][number] }[] {
    const byEnd = new Map(this.update().map((record) => [`${record.broker} ${record.endOffset}`, record]));
    return brokerAcks.flatMap((ack) => {
      const record = byEnd.get(`${ack.broker} ${ack.endOffset}`);
      // The same broker can write the same offset again, as the master of a later epoch.
      return record === undefined || ack.epoch >= record.lackingEpoch ? [] : [{ ack, record }];
    });
  }

  /** Removes the lost messages of a topic from its history. */
  removeFrom(history: History, topic: string): void {
    if (this.count === 0) return;
    const starts = new Set(this.lost.map(({ message }) => `${message.physicalOffset} ${String(message.body)}`));
    const isKept = ({ number, physicalOffset }: { number: number; physicalOffset: number }): boolean =>
      !starts.has(`${physicalOffset} ${String(bodyOf(number))}`);
    for (const { number } of history.delivered) history.excused.add(number);
    history.acknowledged = history.acknowledged.filter(isKept);
    history.delivered = history.delivered.filter(isKept);
    for (const { ack, record } of this.acksOfLost(history)) {
      ack.excusedBy = record.hazards.includes('forced-election') ? 'forced-election' : 'replication-lag';
    }
    for (const { number } of history.acknowledged) {
      if (!history.excused.has(number) && this.mayBeSkipped(topic, String(bodyOf(number)))) history.excused.add(number);
    }
  }

  /** Compares the log of each new master with what was written before. */
  update(): Losses['lost'] {
    for (const record of this.inspect(() => this.logs.flatMap((log) => log.takeDiscarded()))) {
      const hazards = hazardsOf(record, this.elections, this.disruptions).filter(
        (hazard) => this.guarantee?.loses[hazard] !== 'nothing',
      );
      if (hazards.length === 0) continue;
      this.lost.push({
        ...record,
        hazards,
        lackingEpoch: this.elections.findLast(({ group }) => group === record.group)?.epoch ?? Infinity,
      });
      for (const place of placesOf(record)) this.lostPlaces.add(place);
    }
    return this.lost;
  }
}

function isOf({ message }: WrittenRecord, topic: string, body: string): boolean {
  const { properties } = message;
  if (message.body.length !== body.length || String(message.body) !== body) return false;
  return [message.topic, properties.get('REAL_TOPIC'), properties.get('RETRY_TOPIC')].includes(topic);
}

function isSentBack({ message: { topic, properties } }: WrittenRecord): boolean {
  const destination = properties.get('REAL_TOPIC') ?? topic;
  return [topic, destination].some((name) => name.startsWith(RETRY_PREFIX) || name.startsWith(DLQ_PREFIX));
}

/** Its position in its queue, and in a light message queue. */
function placesOf({ group, message: { topic, queueId, queueOffset, properties } }: WrittenRecord): string[] {
  const lmq = properties.get('INNER_MULTI_DISPATCH');
  const inLmq = lmq === undefined ? [] : [`${group} ${lmq} 0@${properties.get('INNER_MULTI_QUEUE_OFFSET')}`];
  return [`${group} ${topic} ${queueId}@${queueOffset}`, ...inLmq];
}
