import type { BrokerAck } from '../history';
import { firstFew, type Check } from './check';

/** Invariant 3 of docs/internals/replication.md. */
const OVERLAP_LIMIT_MS = 1000;

/**
 * Only one broker acknowledges sends in each epoch. A deposed master never acknowledges a message that it accepted
 * after its successor's first ack. In the final log, every acknowledged message precedes the successor's epoch. It may
 * be in an earlier epoch, because a re-forwarded send is deduplicated against the log.
 *
 * This holds for messages whose loss the table of guarantees excuses too. The exceptions are a master that its
 * settings allow to continue while it is cut off, and one that a forced election has replaced. In addition, a master
 * that acknowledges alone and has seen no connection close may overlap with its successor for less than a second.
 *
 * A deposed master may respond late if a replica's ack was delayed. That is safe: the successor has the message.
 */
export const oneAcknowledgingMaster: Check = {
  name: 'one master acknowledges at a time',
  run({ history, final: { master } }) {
    const wrong: string[] = [];
    const firstByEpoch = new Map<number, BrokerAck>();
    for (const ack of history.brokerAcks) {
      const first = firstByEpoch.getOrInsert(ack.epoch, ack);
      if (first.broker !== ack.broker) {
        wrong.push(`${first.broker} and ${ack.broker} both acknowledged in epoch ${ack.epoch}`);
      }
    }
    const firsts = [...firstByEpoch.values()];
    for (const ack of history.brokerAcks) {
      const { broker, epoch, endOffset, acceptedMs, isCutOff, excusedBy } = ack;
      for (const later of isCutOff || excusedBy === 'forced-election' ? [] : firsts) {
        if (later.epoch <= epoch || later.broker === broker || later.ackedMs >= acceptedMs) continue;
        if (ack.reliesOnLease && ack.ackedMs - later.ackedMs < OVERLAP_LIMIT_MS) continue;
        // A duplicate send, found in the part of the log that the successor also has.
        if (endOffset <= (master.epochs.find((entry) => entry.epoch === later.epoch)?.startOffset ?? 0)) continue;
        wrong.push(
          `${broker} accepted at ${acceptedMs.toFixed(1)} and acknowledged in epoch ${epoch}, after ${later.broker} in epoch ${later.epoch}`,
        );
      }
      const index = master.epochs.findLastIndex((entry) => entry.startOffset < endOffset);
      const owner = master.epochs[index]?.epoch;
      // The epochs of deleted files are unknown.
      if (excusedBy === undefined && owner !== undefined && owner > epoch) {
        wrong.push(
          `${broker} acknowledged up to ${endOffset} in epoch ${epoch}; that part of the log is epoch ${owner}'s`,
        );
      }
    }
    return firstFew([...new Set(wrong)]);
  },
};
