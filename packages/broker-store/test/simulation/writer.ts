import type { RejectedPut } from '../../src/index';
import { message } from '../store-fixture';
import { InvariantViolation } from './invariant-violation';
import type { Entry } from './history';
import { type GeneratedMessage, KEYS, MasterFeed, TOPICS, batchBody, drawMessage } from './records';
import type { Harness } from './harness';
import { assignedOffsets, drawLmqs, lmqProperties } from './lmqs';

/** Writes to the log, by puts or by replication, and records the guarantees in the model. */
export class Writer {
  private readonly feed: MasterFeed;
  /** The partially replicated record and its start offset. */
  private stream: { bytes: Buffer; entry: Entry } | undefined;
  private streamAt = 0;
  /** Records whose write failed but which may still be complete on disk. */
  private rejectedEntries: Entry[] = [];

  /** @param startWallMs the initial wall-clock time */
  constructor(
    private readonly harness: Harness,
    private readonly startWallMs: number,
  ) {
    const { prng, history, runConfig, fileSize, hasLmqs } = harness;
    this.feed = new MasterFeed(prng, history, runConfig.targets, fileSize, hasLmqs);
  }

  async write(): Promise<void> {
    if (!this.harness.isMaster) return this.append();
    const { prng, machine } = this.harness;
    const count = 1 + prng.int(8);
    let end = 0;
    for (let i = 0; i < count && machine.running; i++) {
      end = Math.max(end, prng.chance(0.15) ? this.putBatch() : this.putOne());
    }
    if (end === 0 || !machine.running || prng.chance(0.4)) return;
    await this.promise(end);
  }

  /** Writes several messages. A master does not wait for them. */
  async put(): Promise<void> {
    if (!this.harness.isMaster) return this.append();
    for (let count = 0; count < 6 && this.harness.machine.running; count++) this.putOne();
  }

  /** As a master, writes several plain messages to queue 0 of a topic. */
  putTo(topic: string): void {
    const { history, machine } = this.harness;
    for (let count = 0; count < 6 && machine.running; count++) {
      const body = history.nextBody(200);
      this.putOne({ input: message(topic, 0, body), key: undefined, numbered: true, body });
    }
  }

  private async promise(end: number): Promise<void> {
    const { runConfig, prng } = this.harness;
    if ((await this.acknowledge(end)) && runConfig.role === 'controlled' && prng.chance(0.7)) this.confirm();
  }

  /** Waits until the log is durable up to `end`. @returns false after a crash or a disk fault */
  async acknowledge(end: number): Promise<boolean> {
    const { harness } = this;
    const { history, store } = harness;
    try {
      if (!(await harness.until(store.whenDurable(end)))) return false;
    } catch (error) {
      if (!harness.faulty && !harness.hadFault) throw error;
      harness.lostByFault();
      return false;
    }
    history.promisedEnd = Math.max(history.promisedEnd, end);
    return true;
  }

  private confirm(): void {
    const { store, prng } = this.harness;
    const end = store.log.writtenOffset();
    const from = store.log.confirmOffset();
    if (end <= from) return;
    this.confirmUpTo(prng.chance(0.5) ? end : from + prng.int(end - from + 1));
  }

  confirmUpTo(to: number): void {
    const { history, store } = this.harness;
    history.confirmed = Math.max(history.confirmed, to);
    store.log.setConfirmOffset(to);
  }

  // ---- as a master ----

  private putOne(given?: GeneratedMessage): number {
    const { harness } = this;
    harness.lostByFault();
    const drawn =
      given ?? drawMessage(harness.prng, harness.history, harness.runConfig.targets, harness.fileSize - 700);
    const { input } = drawn;
    const names = harness.hasLmqs && drawn.numbered ? drawLmqs(harness.prng, input.topic) : [];
    const result = harness.store.put({ ...input, properties: input.properties + lmqProperties(names) });
    if (result.status !== 'PUT_OK') return this.rejected(result);
    harness.counts['puts']!++;
    const queueOffset = drawn.numbered ? result.queueOffset : undefined;
    const { physicalOffset: offset, endOffset: end, storeTimestamp: timestamp } = result;
    const { body, key } = drawn;
    const lmqs = assignedOffsets(harness, names);
    this.took({ offset, end, topic: input.topic, queueId: input.queueId, queueOffset, body, key, timestamp, lmqs });
    return result.endOffset;
  }

  private putBatch(): number {
    const { prng, history, store, runConfig, counts } = this.harness;
    this.harness.lostByFault();
    const topic = TOPICS[prng.int(Math.min(2, runConfig.targets.topics))] as string;
    const queueId = prng.int(runConfig.targets.queues);
    const key = prng.chance(0.5) ? (KEYS[0] as string) : undefined;
    const bodies = Array.from({ length: 1 + prng.int(4) }, () => history.nextBody(8 + prng.int(60)));
    const own = key === undefined ? '' : `KEYS\u0001${key}`;
    const result = store.putBatch(message(topic, queueId, batchBody(bodies, own)));
    if (result.status !== 'PUT_OK') return this.rejected(result);
    const ids = result.messageIds.split(',').map((id) => parseInt(id.slice(-16), 16));
    bodies.forEach((body, at) =>
      this.took({
        offset: ids[at] as number,
        end: ids[at + 1] ?? result.endOffset,
        topic,
        queueId,
        queueOffset: result.queueOffset + at,
        body,
        key,
        timestamp: result.storeTimestamp,
      }),
    );
    counts['puts']! += bodies.length;
    return result.endOffset;
  }

  private rejected(result: RejectedPut): number {
    const { harness } = this;
    if (harness.faulty || harness.hadFault || !harness.machine.running) {
      harness.lostByFault();
      return 0;
    }
    throw new InvariantViolation('a healthy store accepts messages', `${result.status} ${result.reason}`);
  }

  private took(entry: Omit<Entry, 'generation' | 'born'>): void {
    const { history } = this.harness;
    const { offset, end, topic, queueId, queueOffset, key } = entry;
    if (offset < history.end) {
      throw new InvariantViolation('log positions are unique', `${offset} is below ${history.end}`);
    }
    if (queueOffset !== undefined) {
      const due = history.nextOffset(topic, queueId, queueOffset);
      if (queueOffset !== due) {
        throw new InvariantViolation(
          'queue offsets are unique',
          `${topic.slice(0, 8)}-${queueId}: ${queueOffset}, due ${due}`,
        );
      }
    }
    this.harness.note(`put ${topic.slice(0, 8)}-${queueId}@${queueOffset} [${offset},${end}) ${key ?? ''}`);
    if (this.harness.hasLmqs) this.harness.note(`  in ${JSON.stringify(entry.lmqs ?? {})}`);
    if (entry.timestamp < (history.entries.at(-1)?.timestamp ?? 0)) {
      throw new InvariantViolation('times do not go back along the log', `${entry.timestamp} at ${offset}`);
    }
    const generation = history.lifeOf(topic);
    history.entries.push({ ...entry, generation, born: generation });
  }

  // ---- as a replica ----

  /** Appends replicated bytes in chunks of random size. */
  private async append(): Promise<void> {
    const { harness } = this;
    const { prng, history, store, machine } = harness;
    for (let i = 0, count = 1 + prng.int(6); i < count && machine.running; i++) {
      const at = store.log.maxOffset();
      harness.lostByFault();
      const { bytes, entry } = this.sending(at);
      const done = at - this.streamAt;
      const inFile = harness.fileSize - (at % harness.fileSize);
      const wanted = prng.chance(0.5) ? bytes.length : 1 + prng.int(bytes.length);
      const piece = bytes.subarray(done, Math.min(done + Math.min(wanted, inFile), bytes.length));
      try {
        store.log.append(at, piece);
      } catch (error) {
        if (!harness.hadFault && machine.running) throw error;
        // Later records get their queue offsets when they are sent.
        if (done === 0) this.forgetStream();
        this.rejectedEntries.push(entry);
        return;
      }
      this.rejectedEntries = [];
      harness.counts['appends']!++;
      harness.note(`append ${at}..${at + piece.length} of ${this.streamAt}..${this.streamAt + bytes.length}`);
      if (done + piece.length === bytes.length) {
        history.entries.push(entry);
        this.stream = undefined;
      }
    }
    await harness.runWorld(0.02, () => !machine.running);
    if (!machine.running) return;
    if (prng.chance(0.6)) await this.promise(Math.min(store.log.writtenOffset(), history.end));
    else if (prng.chance(0.5)) this.confirm();
  }

  private sending(at: number): { bytes: Buffer; entry: Entry } {
    if (this.stream !== undefined) return this.stream;
    const { skewMs, world } = this.harness;
    this.streamAt = at;
    this.stream = this.feed.next(at, this.startWallMs + skewMs + Math.floor(world.now()));
    return this.stream;
  }

  /** Abandons the partially replicated record after a master change, truncation or restart. */
  forgetStream(): void {
    this.stream = undefined;
    this.streamAt = 0;
  }

  /** A record is complete if only zeros are missing, or if a failed write stored all of it. */
  completeUpTo(end: number): void {
    const { history, store } = this.harness;
    const begun = this.stream === undefined ? [] : [this.stream.entry];
    const isThere = (entry: Entry): boolean =>
      entry.end === end && store.recordAtTrustedOffset(entry.offset)?.includes(entry.body) === true;
    const found = [...begun, ...this.rejectedEntries].find(isThere);
    this.rejectedEntries = [];
    if (found === undefined || end <= history.end) return;
    history.entries.push(found);
    this.stream = undefined;
  }
}
