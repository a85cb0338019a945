/** More undelivered messages than this fail the run, which bounds the checker's memory. */
const MAX_OPEN = 50_000;
const MAX_VIOLATIONS = 20;
/** Failovers cause some duplicates. More than this means that acknowledgements or consumer offsets have no effect. */
const MAX_DUPLICATES_PER_MESSAGE = 0.5;

/**
 * Checks the deliveries of one stream of numbered messages. It remembers a message only until it has been both
 * acknowledged and delivered.
 */
export class DeliveryChecker {
  /** `failed`: sends with an unknown outcome, which may or may not be delivered. */
  counts = { acknowledged: 0, failed: 0, duplicates: 0 };
  #violations = [];
  #open = new Map();
  #lastByLane;

  /** @param lanes messages whose numbers are equal modulo this must first arrive in order; 0 for no order */
  constructor(lanes = 0) {
    this.#lastByLane = new Array(lanes).fill(-1);
  }

  /** Call before the send, because the delivery can precede the acknowledgement. */
  sending(n) {
    if (this.#open.size >= MAX_OPEN) throw new Error(`more than ${MAX_OPEN} messages are undelivered`);
    this.#open.set(n, 'sending');
  }

  acknowledged(n) {
    this.counts.acknowledged++;
    if (this.#open.has(n)) this.#open.set(n, 'acknowledged');
  }

  failed(n) {
    this.counts.failed++;
    if (this.#open.has(n)) this.#open.set(n, 'failed');
  }

  delivered(n) {
    const state = this.#open.get(n);
    if (state === undefined) return void this.counts.duplicates++;
    this.#open.delete(n);
    if (this.#lastByLane.length === 0 || state === 'failed') return;
    const lane = n % this.#lastByLane.length;
    if (n < this.#lastByLane[lane]) this.violation(`${n} was delivered after ${this.#lastByLane[lane]}`);
    else this.#lastByLane[lane] = n;
  }

  violation(what) {
    if (this.#violations.length < MAX_VIOLATIONS) this.#violations.push(what);
  }

  /** The numbers of the acknowledged messages that have not been delivered. */
  missing() {
    return [...this.#open].flatMap(([n, state]) => (state === 'acknowledged' ? [n] : []));
  }

  /** Call when consumers have had time to catch up. */
  problems() {
    const lost = this.missing();
    const { acknowledged, failed, duplicates } = this.counts;
    return [
      ...this.#violations,
      ...(lost.length > 0 ? [`${lost.length} acknowledged messages were lost: ${lost.slice(0, 10).join(', ')}`] : []),
      ...(acknowledged > failed ? [] : ['most sends failed, or there were none']),
      ...(duplicates > MAX_DUPLICATES_PER_MESSAGE * acknowledged ? [`${duplicates} deliveries were duplicates`] : []),
    ];
  }
}
