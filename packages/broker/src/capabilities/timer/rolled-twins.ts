import { numberOf, propertyOf, type StoredMessage } from '@batonmq/message';
import { originMarkOf, originOf } from '../../core/records/record-marks';

/** Beyond this, messages are delivered twice. */
const MAX_KEYS = 200_000;
/** A producer chooses the length of UNIQ_KEY. */
const MAX_VALUE_LENGTH = 512;

/**
 * A message at the end of the window can be in its slot twice: itself (`TimerStore.isLinkedTwice`) and its rolled copy,
 * which comes later. Recognizes that copy. Pure.
 */
export class RolledTwins {
  private readonly keys = new Set<string>();

  /** Call for each such message that is delivered. */
  add(original: StoredMessage): void {
    if (this.keys.size >= MAX_KEYS) this.keys.clear();
    this.keys.add(String(originMarkOf(original))).add(contentKey(original, 1));
  }

  /** Whether the original of a rolled copy has been delivered. True only once for each. */
  take(copy: StoredMessage): boolean {
    if (this.keys.size === 0) return false;
    // A Java master's copy has no origin mark.
    const isTwin = this.keys.delete(contentKey(copy, 0));
    const origin = originOf(copy);
    return origin ? this.keys.delete(String(origin)) : isTwin;
  }
}

const contentKey = ({ properties, bornTimestamp, bodyCrc }: StoredMessage, moreRolls: number): string =>
  [
    ...['REAL_TOPIC', 'REAL_QID', 'UNIQ_KEY', 'TIMER_OUT_MS'].map((name) =>
      propertyOf(properties, name)?.slice(0, MAX_VALUE_LENGTH),
    ),
    bornTimestamp,
    bodyCrc,
    (numberOf(properties, 'TIMER_ROLL_TIMES') ?? 0) + moreRolls,
  ].join(' ');
