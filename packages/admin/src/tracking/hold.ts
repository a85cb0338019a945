import { HALF_TOPIC, OP_TOPIC, TRANS_CHECK_MAX_TIME_TOPIC } from '@batonmq/message';
import { HOLDING_TOPICS, isHeldFor, isRecall } from '../held-messages';
import { follows, type Copies, type Copy } from './copies';
import type { TrackDeps } from './group-track';
import { because, type Whereabouts } from './whereabouts';

/** Allows for the precision of timers, and for the difference between this clock and the broker's. */
const OVERDUE_MS = 10_000;
const MAX_OP_MESSAGES = 2000;

/** Why a message is not in its topic. @param record in the system topic that holds it */
export async function holdOf(deps: TrackDeps, copies: Copies, topic: string, record: Copy): Promise<Whereabouts> {
  const held = (await copies.in(HOLDING_TOPICS)).filter(
    (copy) => isHeldFor(copy, topic) && copy.brokerName === record.brokerName,
  );
  const [latest] = held;
  if (latest === undefined) return because('no-index');
  if (held.some(isRecall)) return because('recalled');
  if (latest.storedIn === TRANS_CHECK_MAX_TIME_TOPIC) return because('abandoned');
  if (latest.storedIn === HALF_TOPIC) {
    // The op topic may have no route yet, or the user may not read it.
    const isEnded = await hasEnded(deps, latest).catch(() => undefined);
    if (isEnded !== true) return because(isEnded === false ? 'undecided' : 'uncommitted');
    // An op message does not name the outcome. A commit during this search has left a later copy.
    const isCommitted = (await copies.in([topic, ...HOLDING_TOPICS])).some((copy) => follows(copy, latest));
    return because(isCommitted ? 'undecided' : 'rolled-back');
  }
  const dueMs = await copies.dueMsOf(latest);
  const isOverdue = dueMs !== undefined && dueMs + OVERDUE_MS < deps.reach.host.clock.wallMs();
  return because(isOverdue ? 'overdue' : 'delayed', { dueMs });
}

/**
 * Searches the op messages, which list the half messages whose transactions have ended (broker.md 13).
 * @returns undefined if there are too many
 */
async function hasEnded({ admin }: TrackDeps, half: Copy): Promise<boolean | undefined> {
  const queue = { topic: OP_TOPIC, brokerName: half.brokerName, queueId: 0 };
  const from = await admin.messages.offsetAt(queue, half.storeTimestamp);
  for await (const { body, queueOffset } of admin.messages.read(queue, from)) {
    if (String(body).split(',').includes(String(half.queueOffset))) return true;
    if (queueOffset - from >= MAX_OP_MESSAGES) return undefined;
  }
  return false;
}
