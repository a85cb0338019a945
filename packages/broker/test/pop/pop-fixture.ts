import { MessageStore, type MessageInput, type PutResult } from '@batonmq/broker-store';
import { Scope, type Host } from '@batonmq/host';
import { silentLimits } from '@batonmq/host/internals';
import { Requests, parsePopHandle, withHandles, markedTopic, type PoppedMessage } from '@batonmq/protocol';
import {
  RequestRejected,
  decodeRequest,
  type ExtFields,
  type Peer,
  type RemotingCommand,
  type Response,
} from '@batonmq/remoting';
import { clientMemoryOf } from '@batonmq/remoting/internals';
import { World } from '@batonmq/simulator';
import { decodeMessages, decodeProperties } from '@batonmq/message';
import { PopService, type PopSettings } from '../../src/capabilities/pop/pop-service';
import { Budgets } from '../../src/core/limits/budgets';
import { Tenants } from '../../src/core/limits/tenants';
import { LoadWaits } from '../../src/core/read/load-waits';
import { StateRuntime } from '../../src/state/state-runtime';

const SETTINGS: PopSettings = {
  brokerName: 'broker-a',
  brokerClusterName: 'c',
  brokerPermission: 6,
  reviveQueueNum: 2,
  reviveInterval: 1000,
  popCkOffsetMaxQueueSize: 20_000,
  enablePopBufferMerge: false,
  popCkStayBufferTime: 10_000,
  popCkStayBufferTimeOut: 3000,
  popCkMaxBufferSize: 200_000,
  popPollingSize: 1024,
  maxPopPollingSize: 100_000,
  popLongPollingForceNotifyInterval: 800,
  popFromRetryProbability: 20,
  popFromRetryProbabilityForPriority: 0,
  priorityOrderAsc: true,
  enableRetryTopicV2: false,
  useSeparateRetryQueue: false,
  retrieveMessageFromPopRetryTopicV1: true,
  popResponseReturnActualRetryTopic: false,
  initPopOffsetByCheckMsgInMem: true,
  skipWhenCKRePutReachMaxTimes: false,
  clearRetryTopicWhenDeleteTopic: true,
  timerMaxDelaySec: 259_200,
};

const READ_WRITE = 6;

/** Runs pop on a real store in virtual time, with a fake timer. */
export class PopFixture {
  /** How late the timer delivers. */
  timerLagMs = 0;
  readonly world: World;
  readonly topics = new Map<string, { readQueueNums: number; writeQueueNums: number; perm: number }>();
  readonly offsets = new Map<string, number>();
  readonly role = { isMaster: true };
  store!: MessageStore;
  /** The same store in the role of the consumer read path. */
  queues!: MessageStore;
  pop!: PopService;
  /** Makes checkpoint and ack writes fail. */
  rejects = false;
  private host!: Host;
  private readonly pendingSlots = new Map<MessageInput, number>();
  private state!: StateRuntime;
  /** Scheduled messages. Each has a record in the log. */
  private timed: { readonly message: MessageInput; readonly dueMs: number; readonly logEnd: number }[] = [];

  constructor(
    private readonly more: Partial<PopSettings> = {},
    seed = 1,
  ) {
    this.world = new World({ seed, traceLevel: 'warn' });
  }

  private scope: Scope | undefined;

  async start(): Promise<void> {
    this.host = this.world.machine('m').boot();
    this.store = new MessageStore(this.host, {
      storePathRootDir: '/store',
      mappedFileSizeCommitLog: 1 << 20,
      mappedFileSizeConsumeQueue: 20_000,
      maxHashSlotNum: 100,
      maxIndexNum: 400,
      flushDiskType: 'ASYNC_FLUSH',
      storeHost: { host: '10.0.0.1', port: 10911 },
    });
    await this.until(this.store.load());
    await this.until(this.store.start());
    this.state = this.makeRuntime();
    this.pop = this.makeService();
    this.store.onArrival((...arrival) => this.pop.arrived(...arrival));
    await this.until(this.state.start());
    this.lead();
  }

  private lead(): void {
    this.scope = new Scope(this.host, 'master');
    this.state.lead(this.scope);
    this.pop.lead(this.scope);
  }

  private makeRuntime(): StateRuntime {
    const { host, store } = this;
    const deps = {
      host,
      store,
      replication: undefined,
      acks: { rejection: () => undefined },
      topics: { reserve: () => {} },
      admission: { addReader: () => {}, recheckReaders: () => {} },
      metadataSync: { pollJavaMaster: () => {}, forgetProgress: () => {} },
      checkpointer: { add: (save: (safeEnd: number) => unknown) => void host.timers.every(5000, () => void save(0)) },
    };
    return new StateRuntime(deps, '/store/config/state');
  }

  /** Simulates a failover: a new master with the same log and only the persisted state. */
  takeOver(): void {
    this.role.isMaster = false;
    this.scope?.end();
    this.pop.follow();
    this.role.isMaster = true;
    this.lead();
  }

  private makeService(): PopService {
    const { host, store, role, topics, offsets } = this;
    const key = (topic: string, group: string, queueId: number): string => `${topic}@${group}@${queueId}`;
    this.queues = Object.create(store) as MessageStore;
    return new PopService(
      {
        host,
        store,
        queues: this.queues,
        loadWaits: new LoadWaits(host, store.reads, () => clientMemoryOf(host).requests.payer(undefined)),
        role,
        state: this.state,
        orderFile: { read: () => undefined, save: () => Promise.resolve() },
        topics: { get: (name) => topics.get(name), deletedAt: () => undefined },
        groups: {
          find: () => ({ consumeEnable: true }),
          get: () => ({}),
          deletedAt: () => undefined,
          forbidden: { requireReadable: () => {} },
        },
        offsets: {
          lastReset: () => undefined,
          groupsOf: () => [],
          query: (topic, group, queueId) => offsets.get(key(topic, group, queueId)),
          commit: (topic, group, queueId, offset) => offsets.set(key(topic, group, queueId), offset),
        },
        pendingTimers: {
          addEarlyReader: () => {},
          oldestOffset: () => 0,
          earliestSlotMs: (logEnd) =>
            logEnd <= store.dispatchedOffset() ? Math.min(...this.pendingSlots.values()) : undefined,
        },
        tenants: new Tenants(),
        budgets: new Budgets({ clock: host.clock, limits: silentLimits() }, new Tenants()),
        limits: { of: () => ({ offset: () => {}, expectTopic: () => {} }) as never },
        recordStarts: () => {},
        beforePop: () => {},
        whenStarted: () => undefined,
        popSubscriptions: { requested() {} },
        makeTopic: (name, queues) => this.makeTopic(name, queues),
        put: (message) => this.put(message),
        priorityFactor: () => 0,
        compile: () => undefined,
        traffic: { out: () => {} },
        redeliveries: { add: () => {} },
        consumeHooks: { delivering: () => {} },
        whenConfirmed: (_logEnd, done) => done(),
        whenSafe: () => Promise.resolve({ code: 0 }),
      },
      () => ({ ...SETTINGS, ...this.more }),
    );
  }

  makeTopic(name: string, queues: number): void {
    if (!this.topics.has(name)) {
      this.topics.set(name, { readQueueNums: queues, writeQueueNums: queues, perm: READ_WRITE });
    }
  }

  /** The timer delivers with the precision of a second. */
  private put(message: MessageInput): number | string {
    if (this.rejects) return 'rejected';
    const dueMs = Math.floor((Number(decodeProperties(message.properties).get('TIMER_DELIVER_MS')) - 1) / 1000) * 1000;
    if (dueMs <= this.host.clock.wallMs()) return endOf(this.store.put(message));
    const logEnd = endOf(this.store.put({ ...message, topic: 'wheel', queueId: 0 }));
    this.timed.push({ message: { ...message, body: Buffer.from(message.body) }, dueMs, logEnd });
    this.deliverLater(message, dueMs);
    return logEnd;
  }

  private deliverLater(message: MessageInput, dueMs: number): void {
    const { store, host } = this;
    const properties = `${message.properties}TIMER_DEQUEUE_MS\u0001${dueMs}\u0002`;
    const copy = { ...message, properties, body: Buffer.from(message.body) };
    this.pendingSlots.set(copy, dueMs);
    host.timers.after(Math.max(0, dueMs + this.timerLagMs - host.clock.wallMs()), () => {
      void store.whenDispatched(endOf(store.put(copy))).then(() => this.pendingSlots.delete(copy));
    });
  }

  /** Simulates a power loss: unflushed data is lost, but the latest consumer offsets survive. */
  async losePower(): Promise<void> {
    this.world.machine('m').crash();
    this.pendingSlots.clear();
    await this.start();
    const logEnd = this.store.log.maxOffset();
    this.timed = this.timed.filter((one) => one.logEnd <= logEnd);
    for (const { message, dueMs } of this.timed) this.deliverLater(message, dueMs);
  }

  async send(topic: string, queueId: number, ...bodies: readonly string[]): Promise<void> {
    this.makeTopic(topic, 2);
    for (const body of bodies) {
      this.store.put({
        topic,
        queueId,
        body: Buffer.from(body),
        properties: 'TAGS\u0001a\u0002',
        flag: 0,
        sysFlag: 0,
        bornTimestamp: 1,
        bornHost: { host: '10.0.0.2', port: 1 },
        reconsumeTimes: 0,
        preparedTransactionOffset: 0,
      });
    }
    await this.pass(0);
  }

  async pass(ms: number): Promise<void> {
    await this.world.run(ms);
  }

  async until<T>(work: Promise<T>): Promise<T> {
    let done = false;
    const mark = (): void => {
      done = true;
    };
    work.then(mark, mark);
    await this.world.run(600_000, () => done);
    return work;
  }

  /** Sends POP_MESSAGE. Returns undefined if it is suspended; `later` then gets the response. */
  popNow(fields: Partial<ExtFields> = {}, later: (response: Response) => void = () => {}): Response | undefined {
    const header: ExtFields = {
      consumerGroup: 'g',
      topic: 't',
      queueId: '-1',
      maxMsgNums: '32',
      invisibleTime: '10000',
      pollTime: '0',
      bornTime: String(this.host.clock.wallMs()),
      initMode: '0',
      ...fields,
    };
    let immediate: Response | undefined;
    let respond = (response: Response): void => {
      immediate = response;
    };
    const returned = this.invoke(
      (request, peer) => this.pop.pops.pop(decodeRequest(Requests.PopMessage, request, peer)),
      header,
      (response) => respond(response),
    );
    respond = later;
    return (returned as Response | undefined) ?? immediate;
  }

  /** Messages with their handles. */
  take(fields: Partial<ExtFields> = {}): PoppedMessage[] {
    return messagesOf(this.popNow(fields));
  }

  bodies(fields: Partial<ExtFields> = {}): string[] {
    return this.take(fields).map(({ message }) => String(message.body));
  }

  async ack({ handle, message }: PoppedMessage, fields: Partial<ExtFields> = {}): Promise<number> {
    const { retry = '0', queueId, queueOffset } = parsePopHandle(handle) ?? {};
    const topic = markedTopic(message.topic, 'g', retry);
    const place = { consumerGroup: 'g', topic, queueId: String(queueId), offset: String(queueOffset) };
    const header = { ...place, extraInfo: handle, ...fields };
    return (
      (await this.invoke(
        (request, peer) => this.pop.acks.ack(decodeRequest(Requests.AckMessage, request, peer)),
        header,
      )) as Response
    ).code;
  }

  invoke(
    handler: (request: RemotingCommand, peer: Peer) => unknown,
    extFields: ExtFields,
    later: (response: Response) => void = () => {},
  ): unknown {
    const peer = {
      closed: false,
      respond: (_: unknown, response: Response) => later(response),
      fail: (_: unknown, error: unknown) => later(rejectionOf(error)),
    };
    try {
      return handler({ extFields } as RemotingCommand, peer as unknown as Peer);
    } catch (error) {
      return rejectionOf(error);
    }
  }
}

function rejectionOf(error: unknown): Response {
  if (error instanceof RequestRejected) return { code: error.responseCode, remark: error.message };
  throw error;
}

export function messagesOf(response: Response | undefined): PoppedMessage[] {
  if (response?.code !== 0) return [];
  const body = Buffer.concat(response.body as readonly Buffer[]);
  return withHandles(
    decodeMessages(body),
    Requests.PopMessage.response.header.decode(response.header ?? {}),
    'broker-a',
  );
}

function endOf(put: PutResult): number {
  if (put.status !== 'PUT_OK') throw new Error(`${put.status}: ${put.reason}`);
  return put.endOffset;
}
