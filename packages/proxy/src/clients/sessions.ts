import { errorFields, type Cancel, type Host } from '@batonmq/host';
import { ChurnMap, TimeSlice } from '@batonmq/host/internals';
import type { Credentials } from '@batonmq/remoting';
import { Pool, entryBytes, retainedBytes, type Reservation } from '@batonmq/remoting/internals';
import { clientKeyOf, type Call } from '../call';
import { ClientType, type ReceiveMessageRequest, type Settings } from '../proto/messaging.gen';

/** The server's half of a telemetry stream. */
export interface TelemetryChannel {
  /** @returns false if the stream is closed or its buffer is full */
  send(command: object): boolean;
  /** Closes the stream. The client reconnects, possibly to another proxy. */
  end(): void;
  /** True once either side has ended the stream, or its connection has closed. */
  readonly isClosed?: boolean;
}

/** A registered gRPC client. */
export interface Session {
  /** See `clientKeyOf`. */
  readonly key: string;
  readonly clientId: string;
  readonly settings: Settings;
  /** `ip:port` of its telemetry stream. */
  readonly remote: string;
  /** What its telemetry stream authenticated with; undefined without access control. */
  readonly credentials: Credentials | undefined;
  /** Set for consumers only. */
  readonly group: string | undefined;
  /** Topics that the client publishes or subscribes to. */
  readonly topics: string[];
  /** Undefined if the client has sent no settings to this proxy. */
  channel: TelemetryChannel | undefined;
  seenMs: number;
  /** `ip:port` of its latest call. */
  latestRemote: string;
  /** Whether a call has arrived since `channel` closed. */
  hasOutlivedChannel?: boolean;
  /**
   * Whether its calls arrive on other connections than its open telemetry stream, as they do through a balancer that
   * terminates HTTP/2.
   */
  isRelayed: boolean;
  reservation: Reservation;
  /** The size of `reservation`. */
  bytes: number;
  /** The proxy's response to the settings, for a client that needs it again. */
  response?: { readonly id: number; readonly command: object };
}

/** @param isSilent the client has timed out here, and may be connected to another proxy */
type LeaveListener = (session: Session, isSilent: boolean) => void;

/** A user can have 50,000 sessions without a stream, and as many transactions to check. */
const MAX_OFFERS = 64;
/** Each further topic would measure the whole session again. Brokers learn of the others from their pops. */
const MAX_INFERRED_TOPICS = 64;
const SWEEP_MS = 10_000;
/** A session can have thousands of topics to authorize again. */
const SWEEP_SLICE_MS = 2;

/** A group's name has no space. */
const memberKeyOf = (group: string, clientId: string): string => `${group} ${clientId}`;

/** The registered clients. Any call keeps a session alive, even while its telemetry stream reconnects. */
export class Sessions {
  /** By client key. */
  private readonly known = new ChurnMap<string, Session>();
  /** Producers by topic. */
  private readonly producers = new ChurnMap<string, Map<string, Session>>();
  /** By `memberKeyOf`, because brokers and operators name no user. */
  private readonly consumers = new ChurnMap<string, Session>();
  private readonly groups = new Map<string, Set<Session>>();
  private readonly leaveListeners: LeaveListener[] = [];
  private readonly groupListeners: ((group: string) => void)[] = [];
  private isSweeping = false;
  private cancel: Cancel = () => {};

  constructor(
    private readonly host: Pick<Host, 'clock' | 'timers' | 'log'>,
    private readonly idleTimeoutMs: number,
    private readonly memory: Pool,
    /** Whether a session would still be authorized. One that is not is ended within ten seconds. */
    private readonly isAllowed: (session: Session) => boolean = () => true,
  ) {}

  start(): void {
    this.cancel = this.host.timers.every(SWEEP_MS, () => void this.sweep());
  }

  stop(): void {
    this.cancel();
    for (const { channel } of this.known.values()) channel?.end();
  }

  onLeave(listener: LeaveListener): void {
    this.leaveListeners.push(listener);
  }

  /** Registers a listener that is called when a consumer joins, leaves or sends its settings. */
  onGroupChanged(listener: (group: string) => void): void {
    this.groupListeners.push(listener);
  }

  /**
   * Gives a consumer that has sent no settings a session, with what its receives show. After a proxy's restart, the
   * Python and Go clients receive for minutes before they send their settings again.
   * @throws RequestRejected SYSTEM_BUSY over the memory budget
   */
  registerReceiver(call: Call, group: string, topic: string, request: ReceiveMessageRequest): void {
    const { channel, topics = [], settings: before } = this.known.get(clientKeyOf(call)) ?? {};
    if (channel !== undefined || topics.length >= MAX_INFERRED_TOPICS || topics.includes(topic)) return;
    const added = { topic: { name: topic, resourceNamespace: '' }, expression: request.filterExpression };
    const settings = {
      clientProperties: {},
      clientType: request.autoRenew ? ClientType.PUSH_CONSUMER : ClientType.SIMPLE_CONSUMER,
      subscription: {
        group: { name: group, resourceNamespace: '' },
        subscriptions: [...(before?.subscription?.subscriptions ?? []), added],
      },
    } as Settings;
    this.register(call, { settings, group, topics: [...topics, topic], channel });
  }

  /** @throws RequestRejected SYSTEM_BUSY over the memory budget */
  register(call: Call, session: Pick<Session, 'settings' | 'group' | 'topics' | 'channel'>): void {
    const key = clientKeyOf(call);
    const { clientId, remote } = call;
    const credentials = call.clientCredentials ?? call.credentials;
    const before = this.known.get(key);
    const described = { ...session, key, clientId, remote, credentials };
    const bytes = entryBytes([key, clientId, session.settings, session.topics]);
    const reservation = this.reserve(described, bytes, before?.reservation);
    if (before !== undefined) this.removeFromIndexes(before);
    const seenMs = this.host.clock.monotonicMs();
    const isRelayed = before?.isRelayed ?? false;
    const entered = { ...described, bytes, reservation, seenMs, latestRemote: remote, isRelayed };
    this.known.set(key, entered);
    if (session.group === undefined) {
      for (const topic of session.topics) this.produces(entered, topic);
    } else {
      this.consumers.set(memberKeyOf(session.group, clientId), entered);
      this.groups.getOrInsertComputed(session.group, () => new Set()).add(entered);
      for (const listener of this.groupListeners) listener(session.group);
    }
  }

  /** Clients that may know the outcome of a transaction on this topic. */
  producersOf(topic: string): readonly Session[] {
    return [...(this.producers.get(topic)?.values() ?? [])];
  }

  /**
   * Offers something to the producers of a topic, round-robin, until one takes it or `MAX_OFFERS` have not.
   * @returns whether one has taken it
   */
  offerToProducers(topic: string, takes: (session: Session) => boolean): boolean {
    const ofTopic = this.producers.get(topic);
    if (ofTopic === undefined) return false;
    let left = Math.min(ofTopic.size, MAX_OFFERS);
    for (const [key, session] of ofTopic) {
      ofTopic.delete(key);
      ofTopic.set(key, session);
      if (takes(session)) return true;
      if (--left === 0) break;
    }
    return false;
  }

  /** Records a topic that the producer did not declare in its settings. @throws RequestRejected SYSTEM_BUSY */
  addProducerTopic(key: string, topic: string): void {
    const session = this.known.get(key);
    if (session === undefined || this.producers.get(topic)?.has(key)) return;
    // Measuring thousands of topics again for each send would stall the proxy.
    const bytes = session.bytes + retainedBytes([topic]);
    session.reservation = this.reserve(session, bytes, session.reservation);
    session.bytes = bytes;
    session.topics.push(topic);
    this.produces(session, topic);
  }

  get size(): number {
    return this.known.size;
  }

  consumersOf(group: string): readonly Session[] {
    return [...(this.groups.get(group) ?? [])];
  }

  /** The groups that have members. */
  groupNames(): Iterable<string> {
    return this.groups.keys();
  }

  hasConsumers(group: string): boolean {
    return this.groups.has(group);
  }

  consumer(group: string, clientId: string): Session | undefined {
    return this.consumers.get(memberKeyOf(group, clientId));
  }

  of(key: string): Session | undefined {
    return this.known.get(key);
  }

  /** Records a call. @returns false when the client is unknown */
  touch(call: Call): boolean {
    const session = this.known.get(clientKeyOf(call));
    if (session === undefined) return false;
    session.seenMs = this.host.clock.monotonicMs();
    session.latestRemote = call.remote;
    session.hasOutlivedChannel = session.channel?.isClosed === true;
    if (session.channel !== undefined && !session.hasOutlivedChannel) {
      session.isRelayed = call.remote !== session.remote;
    }
    return true;
  }

  /** Whether the client's telemetry stream has closed, and it has neither opened another nor made a call since. */
  isDisconnected(key: string): boolean {
    const session = this.known.get(key);
    return session?.channel?.isClosed === true && session.hasOutlivedChannel !== true;
  }

  unregister(key: string, isSilent = false): boolean {
    const session = this.known.get(key);
    if (session === undefined) return false;
    this.known.delete(key);
    session.reservation.release();
    this.removeFromIndexes(session);
    for (const listener of this.leaveListeners) listener(session, isSilent);
    return true;
  }

  private reserve(
    { credentials }: Pick<Session, 'credentials'>,
    bytes: number,
    replaces: Reservation | undefined,
  ): Reservation {
    return this.memory.payer(credentials?.accessKey, true).reserve(bytes, replaces);
  }

  private produces(session: Session, topic: string): void {
    const ofTopic = this.producers.get(topic);
    if (ofTopic === undefined) this.producers.set(topic, new ChurnMap([[session.key, session]]));
    else ofTopic.set(session.key, session);
  }

  private removeFromIndexes(session: Session): void {
    const { key, clientId, group = '', topics } = session;
    if (this.consumer(group, clientId) === session) this.consumers.delete(memberKeyOf(group, clientId));
    const members = this.groups.get(group);
    if (members?.delete(session) === true && members.size === 0) this.groups.delete(group);
    if (members !== undefined) for (const listener of this.groupListeners) listener(group);
    for (const topic of topics) {
      const ofTopic = this.producers.get(topic);
      if (ofTopic?.delete(key) === true && ofTopic.size === 0) this.producers.delete(topic);
    }
  }

  private async sweep(): Promise<void> {
    if (this.isSweeping) return;
    this.isSweeping = true;

    const oldestMs = this.host.clock.monotonicMs() - this.idleTimeoutMs;
    const slice = new TimeSlice(this.host, SWEEP_SLICE_MS);
    for (const key of [...this.known.keys()]) {
      if (slice.isUsedUp()) await slice.next();

      const session = this.known.get(key);
      if (session === undefined) continue;
      try {
        if (session.seenMs < oldestMs) {
          this.unregister(session.key, true);
        } else if (!this.isAllowed(session)) {
          this.unregister(session.key);
          session.channel?.end();
        }
      } catch (error) {
        this.host.log.error({ clientId: session.clientId, ...errorFields(error) }, 'failed to check a session');
      }
    }

    this.isSweeping = false;
  }
}
