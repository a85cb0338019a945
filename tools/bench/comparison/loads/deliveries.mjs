// Checks that every consumer group gets every message, once and in the order of its queue.

/** The positions of the fields of a stored record that identify it. The record begins with its size. */
const FLAG_AT = 16;
const QUEUE_OFFSET_AT = 20;

/** Messages are identified by a number, which the sender puts in their flag. Groups and queues are numbered from 0. */
export class Deliveries {
  /** The number of messages that all groups have received. */
  completed = 0;
  /** For each message that a group has yet to receive, by number: { missing, resolve }. */
  #pending = new Map();
  #groups;
  #nextOffsets;
  #failure;

  constructor(groupCount, queueCount) {
    this.#groups = Array.from({ length: groupCount }, (_, group) => group);
    this.#nextOffsets = this.#groups.map(() => Array(queueCount).fill(0));
  }

  get isComplete() {
    return this.#pending.size === 0;
  }

  nextOffset(group, queueId) {
    return this.#nextOffsets[group][queueId];
  }

  /**
   * Announces a message before it is sent.
   * @returns a promise that resolves when all groups have the message, or after `fail`
   * @throws as `check`
   */
  expect(number) {
    this.check();
    return new Promise((resolve) => this.#pending.set(number, { missing: new Set(this.#groups), resolve }));
  }

  /**
   * @param records the body of a pull response
   * @throws Error if a record is cut off, skips or repeats an offset, or is not a message that the group still lacks
   */
  receive(group, queueId, records) {
    for (let at = 0; at < records.length; at += records.readUInt32BE(at)) {
      const size = records.readUInt32BE(at);
      if (size > records.length - at) throw new Error(`expected a record of ${size} B, found ${records.length - at} B`);
      const expected = this.#nextOffsets[group][queueId]++;
      const found = Number(records.readBigUInt64BE(at + QUEUE_OFFSET_AT));
      if (found !== expected) throw new Error(`expected offset ${expected} of queue ${queueId}, found ${found}`);
      this.#receiveMessage(group, records.readInt32BE(at + FLAG_AT));
    }
  }

  /** Ends all waits. */
  fail(error) {
    this.#failure ??= error;
    for (const { resolve } of this.#pending.values()) resolve();
  }

  /** @throws the first error that `fail` got */
  check() {
    if (this.#failure) throw this.#failure;
  }

  #receiveMessage(group, number) {
    const message = this.#pending.get(number);
    const wasMissing = message?.missing.delete(group);
    if (!wasMissing) throw new Error(`group ${group} got message ${number} twice, or it was never sent`);
    if (message.missing.size > 0) return;
    this.#pending.delete(number);
    this.completed += 1;
    message.resolve();
  }
}
