import type { MessageStore } from '@batonmq/broker-store';
import { textOf, type Cancel, type Host } from '@batonmq/host';
import type { Response } from '@batonmq/remoting';
import { AlreadyOut } from './hand-outs/already-out';
import { HandOuts, type GroupOffsets } from './hand-outs/hand-outs';
import { PointBuffer, type BufferLimits } from './hand-outs/point-buffer';
import { PointKeeper, type PutRecord } from './hand-outs/point-keeper';
import { RecentPoints } from './hand-outs/recent-points';
import { OrderedQueues } from './ordered/ordered-queues';
import { ParkedPops, type ParkingLimits } from './parking/parked-pops';
import { POINT_TAG, reviveTopic } from './records/revive-message';
import { PopCounts } from './pop-figures';
import { AckRequests } from './requests/ack-requests';
import { Gate, type GateParts } from './requests/gate';
import { NotificationRequests } from './requests/notification-requests';
import { PopRequests, type PopRequestParts } from './requests/pop-requests';
import { Reviver, type ReviverParts, type ReviverSettings } from './revive/reviver';
import { Popping, type PoppingSettings, type PriorityFactor } from './taking/popping';
import { QueueTaker, type TakerParts, type TakerSettings } from './taking/queue-taker';

/** What pop needs of the broker around it. */
export interface PopParts extends Pick<PopRequestParts, 'compile' | 'traffic'> {
  readonly host: Pick<Host, 'clock' | 'timers' | 'random' | 'log'>;
  readonly store: MessageStore;
  /** Where consumers read. */
  readonly queues: TakerParts['store'];
  readonly role: GateParts['role'];
  readonly topics: GateParts['topics'];
  readonly groups: GateParts['groups'] & ReviverParts['groups'];
  readonly offsets: GroupOffsets;
  readonly priorityFactor: PriorityFactor;
  /** Makes a topic when it is missing. */
  readonly makeTopic: (name: string, queues: number) => void;
  /** Stores a message, with the timer's help when it is for later. */
  readonly put: PutRecord;
  readonly whenSafe: (logEnd: number) => Promise<Response>;
}

export interface PopSettings extends BufferLimits, ParkingLimits, PoppingSettings, TakerSettings, ReviverSettings {
  readonly brokerName: string;
  readonly brokerClusterName: string;
  readonly brokerPermission: number;
  readonly reviveQueueNum: number;
  /** ms */
  readonly reviveInterval: number;
  /** Pops of one queue whose check points are not safe yet. */
  readonly popCkOffsetMaxQueueSize: number;
}

/** How often it is looked whether check points are safe by now, ms. */
const SETTLE_MS = 100;

/** How often the log is synced for them at most, ms. */
const SYNC_MS = 400;

/** Pop consumption on one broker: all of its parts, and what they do while it is master. */
export class PopService {
  readonly reviveTopic: string;
  readonly parked: ParkedPops;
  readonly listening: ParkedPops;
  readonly ordered: OrderedQueues;
  readonly handOuts: HandOuts;
  readonly buffer: PointBuffer;
  readonly acks: AckRequests;
  readonly pops: PopRequests;
  readonly notifications: NotificationRequests;
  readonly counts = new PopCounts();
  /** Of a slave. */
  readonly recent: RecentPoints;
  private readonly out: AlreadyOut;
  private readonly points: PointKeeper;
  private revivers: Reviver[] = [];
  private isSyncing = false;
  private cancelSettling: Cancel = () => {};
  private cancelRevival: Cancel = () => {};

  constructor(
    private readonly parts: PopParts,
    private readonly settings: () => PopSettings,
  ) {
    const { host, store, queues, topics, groups, role, offsets, put, compile, traffic, whenSafe } = parts;
    const { clock, timers, random } = host;
    const { brokerName, brokerClusterName } = settings();
    this.reviveTopic = reviveTopic(brokerClusterName);
    this.handOuts = new HandOuts(offsets, () => settings().popCkOffsetMaxQueueSize);
    this.buffer = new PointBuffer(settings);
    this.points = new PointKeeper(clock, this.reviveTopic, this.handOuts, this.buffer, put, this.counts);
    this.ordered = new OrderedQueues(offsets);
    this.recent = new RecentPoints(store);
    this.out = new AlreadyOut(offsets);
    this.parked = new ParkedPops(timers, settings);
    this.listening = new ParkedPops(timers, settings);
    const { handOuts, out, points, ordered, parked, listening } = this;
    const gate = new Gate({ topics, groups, role, store }, this.reviveTopic, settings);
    const taker = new QueueTaker({ store: queues, offsets, handOuts, out, points, ordered, brokerName }, settings);
    const popping = new Popping(
      random,
      (topic) => topics.get(topic)?.readQueueNums,
      parts.priorityFactor,
      taker,
      settings,
    );
    const freed = (topic: string, group: string, queueId: number): void => this.wake(topic, group, queueId);
    this.acks = new AckRequests({ clock, gate, points, ordered, freed, whenSafe });
    const reviveQueues = (): number => settings().reviveQueueNum;
    this.pops = new PopRequests({ clock, gate, popping, parked, compile, traffic, reviveQueues });
    this.notifications = new NotificationRequests({ clock, gate, popping, taker, ordered, store, listening, parked });
  }

  /** A message has become visible. */
  arrived(topic: string, queueId: number, maxOffset: number, tagsCode: number): void {
    this.parked.arrived(topic, queueId, maxOffset, tagsCode);
    this.listening.arrived(topic, queueId, maxOffset, tagsCode);
  }

  lead(): void {
    const { makeTopic, host, store, topics, groups, offsets, compile } = this.parts;
    this.clear();
    this.out.learn(this.recent.read(compile('TAG', POINT_TAG)));
    const { reviveQueueNum, reviveInterval } = this.settings();
    makeTopic(this.reviveTopic, reviveQueueNum);
    const safeEnd = (): number => this.safeEnd();
    const reviver = { host, store, topics, groups, offsets, safeEnd, points: this.points, counts: this.counts };
    const queues = topics.get(this.reviveTopic)?.readQueueNums ?? reviveQueueNum;
    this.revivers = Array.from(
      { length: queues },
      (_, queueId) =>
        new Reviver({ ...reviver, makeTopic: (name) => makeTopic(name, 1) }, this.reviveTopic, queueId, this.settings),
    );
    this.cancelSettling = host.timers.every(SETTLE_MS, () => this.settle());
    this.cancelRevival = host.timers.after(reviveInterval, () => this.revive());
  }

  /** Whoever is master now hands out what this broker has no safe check points for. */
  follow(): void {
    this.clear();
    this.recent.forget();
  }

  private clear(): void {
    this.cancelSettling();
    this.cancelRevival();
    this.revivers = [];
    this.handOuts.clear();
    this.out.clear();
    this.buffer.clear();
    this.ordered.clear();
    this.parked.wakeAll();
    this.listening.wakeAll();
  }

  /** One for each revive queue, while this broker is master. */
  get queues(): readonly Reviver[] {
    return this.revivers;
  }

  get openHandOuts(): number {
    return this.handOuts.openCount;
  }

  get checkPoints(): number {
    return this.buffer.size;
  }

  /** ms that messages come back late. */
  get reviveLagMs(): number {
    return Math.max(0, ...this.revivers.map((reviver) => reviver.lagMs()));
  }

  get revivedCount(): number {
    return this.revivers.reduce((sum, reviver) => sum + reviver.revivedCount, 0);
  }

  private wake(topic: string, group: string, queueId: number): void {
    if (!this.parked.wakeOne(topic, group, -1)) this.parked.wakeOne(topic, group, queueId);
    if (!this.listening.wakeOne(topic, group, -1)) this.listening.wakeOne(topic, group, queueId);
  }

  /** Up to where nothing takes the log away: synced here, and confirmed by the other replicas. */
  private safeEnd(): number {
    const { store } = this.parts;
    return Math.min(store.status().flushedOffset, store.dispatchedOffset());
  }

  private settle(): void {
    const { clock } = this.parts.host;
    const startMs = clock.monotonicMs();
    this.points.storeOld();
    this.counts.scans.record(clock.monotonicMs() - startMs);
    this.handOuts.settle(this.safeEnd());
    // With ASYNC_FLUSH a quiet log may stay unsynced for ten seconds, and groups would seem to lag behind.
    if (this.handOuts.openCount > 0) this.sync();
  }

  /** One sync at a time, and a pause behind it. */
  private sync(): void {
    if (this.isSyncing) return;
    this.isSyncing = true;
    const { store, host } = this.parts;
    const done = (): void => void host.timers.after(SYNC_MS, () => (this.isSyncing = false));
    store.log.sync().then(done, done);
  }

  private revive(): void {
    const { timers, log } = this.parts.host;
    let more = false;
    for (const reviver of this.revivers) {
      try {
        more = reviver.run() || more;
      } catch (error) {
        log.error({ error: textOf(error) }, 'messages could not be revived; it is tried again');
      }
    }
    this.cancelRevival = timers.after(more ? 0 : this.settings().reviveInterval, () => this.revive());
  }
}
