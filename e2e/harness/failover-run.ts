import type { Client } from './client-programs';
import { masterOf, type Cluster, type ClusterNode } from './cluster';
import { eventually } from './deadline';
import { DeliveryTracker, storedBy, type DeliveryReport } from './delivery-tracker';
import type { LineProgram, ProgramEvent } from './line-program';

export interface FailoverPlan {
  readonly topic: string;
  readonly messages: number;
  readonly ratePerSecond: number;
  /** The victim is started again this long after its successor's first acknowledgement. */
  readonly restartAfterMs: number;
}

export interface FailoverOutcome extends DeliveryReport {
  readonly client: string;
  readonly killed: string;
  /** From just before the signal to the first send that another broker acknowledged. */
  readonly toFirstAckMs: number;
  /** Time from the victim's restart until the SyncStateSet is full again; undefined on timeout. */
  readonly toBackInSyncMs: number | undefined;
  /** From the first message to the last acknowledgement, and to the last delivery. */
  readonly toAllSentMs: number;
  readonly toAllConsumedMs: number;
  /** Send attempts that failed or timed out. */
  readonly rejected: number;
  /** Distinct failure reasons. */
  readonly rejections: readonly string[];
  readonly epochBefore: number;
  readonly epochAfter: number;
  readonly masterAfter: string | undefined;
  readonly inSyncAfter: number;
}

const PROGRAM_START_LIMIT_MS = 30_000;
const MARGIN_MS = 60_000;

/**
 * Sends and consumes numbered messages with an official client. Kills the master with SIGKILL after a third of them and
 * restarts it later. Ends when all sends have completed, all acknowledged messages are consumed (a timeout is reported
 * as loss), and the old master is back in the SyncStateSet.
 */
export async function runFailover(cluster: Cluster, client: Client, plan: FailoverPlan): Promise<FailoverOutcome> {
  const tracker = new DeliveryTracker(plan.messages);
  const rejections = new Map<string, number>();
  const giveUpMs = client.routePollMs + MARGIN_MS;
  const target = { namesrv: cluster.namesrvAddress, topic: plan.topic };
  const group = `${plan.topic}-group`;
  const before = await cluster.groupState();
  const programs: LineProgram[] = [];
  try {
    const consumer = client.consumer({ ...target, group }, (event) => {
      if (event.event === 'consumed') tracker.deliver(Number(event['n']));
    });
    programs.push(consumer);
    await consumer.first('ready', PROGRAM_START_LIMIT_MS);

    const { messages: count, ratePerSecond: rate } = plan;
    const producer = client.producer({ ...target, group: `${group}-p`, count, rate, giveUpMs }, (event) =>
      recordEvent(tracker, rejections, event),
    );
    programs.push(producer);
    await producer.first('ready', PROGRAM_START_LIMIT_MS);
    const startedAt = Date.now();

    await eventually(
      MARGIN_MS,
      'a third of the acknowledgements',
      () => tracker.acknowledgements.length >= count / 3,
      5,
    );
    const victim = await masterOf(cluster);
    const killedAt = Date.now();
    await cluster.kill(victim.name, 'SIGKILL');
    const first = await eventually(giveUpMs, 'an acknowledgement after the kill', () =>
      tracker.firstAcknowledgedAfter(killedAt, victim.address),
    );
    await pause(plan.restartAfterMs);
    await cluster.restart(victim.name);
    const backInSync = timeToFullSyncStateSet(cluster, before.syncStateSet.length);

    await producer.first('done', giveUpMs + MARGIN_MS);
    const toAllSentMs = Date.now() - startedAt;
    await eventually(giveUpMs, 'delivery of all that was acknowledged', () => tracker.complete).catch(() => {});
    const toAllConsumedMs = Date.now() - startedAt;
    const toBackInSyncMs = await backInSync;
    const after = await cluster.groupState();
    await Promise.all(programs.map((program) => program.stop()));
    assertKnownStoreHosts(tracker, cluster.nodes);
    return {
      client: client.name,
      killed: victim.name,
      toFirstAckMs: first.at - killedAt,
      toBackInSyncMs,
      toAllSentMs,
      toAllConsumedMs,
      rejected: [...rejections.values()].reduce((sum, times) => sum + times, 0),
      rejections: [...rejections.keys()],
      epochBefore: before.masterEpoch,
      epochAfter: after.masterEpoch,
      masterAfter: after.masterAddress,
      inSyncAfter: after.syncStateSet.length,
      ...tracker.report(),
    };
  } finally {
    for (const program of programs) program.kill();
  }
}

function recordEvent(tracker: DeliveryTracker, rejections: Map<string, number>, event: ProgramEvent): void {
  switch (event.event) {
    case 'ack': {
      const { offsetMsgId } = event;
      const by = offsetMsgId === undefined ? undefined : storedBy(String(offsetMsgId));
      tracker.acknowledge({ n: Number(event['n']), sentAt: Number(event['sentAt']), at: Number(event['at']), by });
      return;
    }
    case 'gaveUp':
      tracker.giveUp();
      return;
    case 'rejected': {
      const why = normalizeReason(String(event['why']));
      if (rejections.size < 20 || rejections.has(why)) rejections.set(why, (rejections.get(why) ?? 0) + 1);
    }
  }
}

/** Masks numbers, times and addresses, so failures can be grouped. */
const normalizeReason = (why: string): string => why.replace(/\d+/g, '#').slice(0, 160);

/** How long it takes until the SyncStateSet has `size` members; undefined if it takes too long. */
async function timeToFullSyncStateSet(cluster: Cluster, size: number): Promise<number | undefined> {
  const from = Date.now();
  const isWhole = async (): Promise<boolean> => (await cluster.groupState()).syncStateSet.length === size;
  return eventually(2 * MARGIN_MS, `a SyncStateSet of ${size}`, isWhole, 200).then(
    () => Date.now() - from,
    () => undefined,
  );
}

/** Checks that every message id contains the address of a broker of this cluster. */
function assertKnownStoreHosts(tracker: DeliveryTracker, nodes: readonly ClusterNode[]): void {
  const known = new Set(nodes.map((node) => node.address));
  const unknown = tracker.acknowledgements.find(({ by }) => by !== undefined && !known.has(by));
  if (unknown !== undefined) {
    throw new Error(`message ${unknown.n} says it is stored by ${unknown.by}, which is no node of the cluster`);
  }
}

const pause = (ms: number): Promise<void> => new Promise((resolve) => setTimeout(resolve, ms));
