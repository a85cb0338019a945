import type { Host } from '@batonmq/host';
import { sleep } from '@batonmq/host/internals';
import { Requests, parsePopHandle, withHandles, markedTopic, type PoppedMessage } from '@batonmq/protocol';
import { RemotingClient, RequestCode, type ExtFields, type RemotingCommand } from '@batonmq/remoting';
import { Producer } from '@batonmq/client';
import { decodeMessages } from '@batonmq/message';
import { SimulatedCluster } from '@batonmq/testing';

const TOPIC = 'Orders';
const GROUP = 'billing';
const INVISIBLE_MS = 4000;
const POLL_MS = 2000;
const PAUSE_MS = 100;
const ACK_ATTEMPTS = 100;

/** The outcome of a pop workload with failovers. */
export interface PoppingRun {
  /** Acknowledged to their producer. */
  readonly sent: readonly string[];
  /** Every delivery, including redeliveries. */
  readonly delivered: readonly string[];
  /** Successfully acknowledged by a consumer. */
  readonly consumed: ReadonlySet<string>;
  /** Redelivered long after all messages were consumed. */
  readonly redeliveredAfterAck: readonly string[];
}

export const verdictOf = ({ sent, delivered, consumed, redeliveredAfterAck }: PoppingRun) => {
  const known = new Set(delivered);
  return {
    lost: sent.filter((body) => !known.has(body)),
    invisible: sent.filter((body) => known.has(body) && !consumed.has(body)),
    redeliveredAfterAck,
  };
};
export const GOOD = { lost: [], invisible: [], redeliveredAfterAck: [] };

/** Acknowledges most messages. It drops some, like a crashed consumer, and extends the invisible time of others. */
class PopConsumer {
  private readonly client: RemotingClient;
  delivered: string[] = [];
  /** Acknowledges everything from now on. */
  careful = false;

  constructor(
    private readonly host: Host,
    private readonly chance: (limit: number) => number,
    private readonly master: () => string | undefined,
    /** Called for each successful ack. */
    private readonly consumed: (body: string) => void,
  ) {
    this.client = new RemotingClient(host);
  }

  async pop(wallMs: number): Promise<void> {
    const header = Requests.PopMessage.header.encode({
      consumerGroup: GROUP,
      topic: TOPIC,
      queueId: -1,
      maxMsgNums: 32,
      invisibleTime: INVISIBLE_MS,
      initMode: 0,
      pollTime: POLL_MS,
      bornTime: wallMs,
      order: false,
      expType: undefined,
      exp: undefined,
      attemptId: undefined,
    });
    const response = await this.invoke(RequestCode.POP_MESSAGE, header);
    if (response?.code !== 0) return;
    const told = Requests.PopMessage.response.header.of(response);
    const popped = withHandles(decodeMessages(response.body as Buffer), told, 'broker-a');
    this.delivered.push(...popped.map(({ message }) => String(message.body)));
    for (const one of popped) {
      const deed = this.careful ? 9 : this.chance(10);
      if (deed === 0) continue;
      const handle = deed === 1 ? await this.keepLonger(one) : one.handle;
      if (handle !== undefined && (await this.acknowledge(one, handle))) this.consumed(String(one.message.body));
    }
  }

  /** Retries if the response is lost: the ack may have been stored, in which case there is no redelivery. */
  private async acknowledge(one: PoppedMessage, handle: string): Promise<boolean> {
    for (let tried = 0; tried < ACK_ATTEMPTS; tried += 1) {
      const response = await this.responseTo(one, handle, RequestCode.ACK_MESSAGE);
      if (response !== undefined) return response.code === 0;
      await sleep(this.host.timers, PAUSE_MS);
    }
    return false;
  }

  private async keepLonger(one: PoppedMessage): Promise<string | undefined> {
    const longer = { invisibleTime: String(INVISIBLE_MS * 2) };
    const response = await this.responseTo(one, one.handle, RequestCode.CHANGE_MESSAGE_INVISIBLETIME, longer);
    if (response?.code !== 0) return undefined;
    const { popTime, invisibleTime, reviveQid } = Requests.ChangeMessageInvisibleTime.response.header.of(response);
    const [, , , , retry, brokerName, queueId, offset] = one.handle.split(' ');
    return `${offset} ${popTime} ${invisibleTime} ${reviveQid} ${retry} ${brokerName} ${queueId} ${offset}`;
  }

  private responseTo(
    { message }: PoppedMessage,
    extraInfo: string,
    code: number,
    more: ExtFields = {},
  ): Promise<RemotingCommand | undefined> {
    const { retry = '0', queueId = 0, queueOffset = 0 } = parsePopHandle(extraInfo) ?? {};
    const topic = markedTopic(message.topic, GROUP, retry);
    const place = { consumerGroup: GROUP, topic, queueId: String(queueId), offset: String(queueOffset) };
    return this.invoke(code, { ...place, extraInfo, ...more });
  }

  private async invoke(code: number, header: ExtFields): Promise<RemotingCommand | undefined> {
    const address = this.master();
    if (address === undefined) return undefined;
    return this.client.invoke(address, { code, header }, POLL_MS + 1000).catch(() => undefined);
  }
}

/** Three consumers pop what a producer sends, while the group loses its master again and again. */
export async function runPopping(
  seed: number,
  end: 'kill' | 'crash' | 'partition',
  more: Record<string, string> = {},
  messages = 150,
  failoverAfterMs?: number,
): Promise<PoppingRun> {
  const flushDiskType = end === 'crash' ? 'SYNC_FLUSH' : 'ASYNC_FLUSH';
  const cluster = new SimulatedCluster({ seed, controllers: 1, brokerProperties: { flushDiskType, ...more } });
  const { world } = cluster;
  const chance = (limit: number): number => Math.floor(world.random.next() * limit);
  await cluster.start();
  await cluster.createTopic(TOPIC, 4);
  let over = false;
  const always = (work: () => Promise<void>, pauseMs: () => number): void => {
    const again = (): void => {
      if (!over) void work().finally(() => world.after(pauseMs(), again));
    };
    again();
  };
  const sent: string[] = [];
  const consumed = new Set<string>();
  /** Sent, and not consumed yet. */
  const open = new Set<string>();
  const consume = (body: string): void => {
    consumed.add(body);
    open.delete(body);
  };
  const poppers = ['a', 'b', 'c'].map((name) => {
    const host = cluster.client(`popper-${name}`);
    const popper = new PopConsumer(host, chance, () => cluster.master?.address, consume);
    always(
      () => popper.pop(host.clock.wallMs()),
      () => (messages >= 1000 ? 1 : 1 + chance(50)),
    );
    return popper;
  });
  const producer = new Producer({ host: cluster.client('producer'), nameServers: cluster.namesrvAddress });
  let count = 0;
  always(
    async () => {
      const body = `m${count++}`;
      if (count > messages) return;
      await producer.send({ topic: TOPIC, body: Buffer.from(body) }).then(
        () => {
          sent.push(body);
          if (!consumed.has(body)) open.add(body);
        },
        () => undefined,
      );
    },
    () => (messages >= 1000 ? 1 : 5 + chance(20)),
  );
  for (let round = 0; round < 2; round++) {
    await world.run(failoverAfterMs ?? 1000 + chance(4000));
    await replaceMaster(cluster, end, chance);
  }
  await cluster.until('all is sent', 120_000, () => count > messages);
  for (const popper of poppers) popper.careful = true;
  await world.run(120_000, () => open.size === 0);
  // Drain the pending redeliveries.
  await world.run(INVISIBLE_MS * 4);
  const before = poppers.map((popper) => popper.delivered.length);
  await world.run(INVISIBLE_MS * 5);
  over = true;
  return {
    sent,
    delivered: poppers.flatMap((popper) => popper.delivered),
    consumed,
    redeliveredAfterAck: poppers.flatMap((popper, at) => popper.delivered.slice(before[at])),
  };
}

async function replaceMaster(
  cluster: SimulatedCluster,
  end: 'kill' | 'crash' | 'partition',
  chance: (limit: number) => number,
): Promise<void> {
  const master = cluster.master?.name;
  if (master === undefined) return;
  const epoch = cluster.groupState()?.masterEpoch ?? 0;
  const rest = cluster.nodes.map(({ name }) => name).filter((name) => name !== master);
  if (end === 'partition') cluster.partition([master], rest);
  else cluster[end](master);
  await cluster.until('another master', 60_000, () => (cluster.groupState()?.masterEpoch ?? 0) > epoch);
  await cluster.world.run(chance(2500));
  if (end === 'partition') cluster.heal();
  else cluster.restart(master);
  await cluster.until('the group is complete', 60_000, () => cluster.isComplete());
}
