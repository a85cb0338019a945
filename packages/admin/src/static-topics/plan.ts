import { ClientError } from '@batonmq/cluster-client';

/** Maps a range of a logical queue to a physical queue (broker.md 3.9). */
export interface LogicQueueMappingItem {
  readonly gen: number;
  readonly queueId: number;
  readonly bname: string;
  /** Logical offset of the first message; -1 until the old leader has stopped accepting writes. */
  readonly logicOffset: number;
  readonly startOffset: number;
  readonly endOffset: number;
  readonly timeOfStart: number;
  readonly timeOfEnd: number;
}

/** One broker's part of a static topic: its physical queue count, and the logical queues that it leads or has led. */
export interface BrokerMapping {
  readonly queues: number;
  readonly hosted: ReadonlyMap<number, readonly LogicQueueMappingItem[]>;
}

/** By broker name. */
export type BrokerMappings = ReadonlyMap<string, BrokerMapping>;

/** A change of a logical queue's leader. */
export interface Move {
  readonly queueId: number;
  readonly from: string;
  readonly to: string;
}

const EMPTY_MAPPING: BrokerMapping = { queues: 0, hosted: new Map() };

/**
 * Returns the leader of each logical queue.
 * @throws ClientError REQUEST_FAILED if a queue has two leaders
 */
export function leadersOf(mappings: BrokerMappings): Map<number, string> {
  const leaders = new Map<number, string>();
  for (const [broker, { hosted }] of mappings) {
    for (const [queueId, items] of hosted) {
      if (items.at(-1)?.bname !== broker) continue;
      const other = leaders.get(queueId);
      if (other !== undefined) {
        throw new ClientError('REQUEST_FAILED', `queue ${queueId} has two leaders, ${other} and ${broker}`);
      }
      leaders.set(queueId, broker);
    }
  }
  return leaders;
}

/** Assigns `count` queues evenly to `brokers`, moving as few as possible. */
export function assignLeaders(count: number, leaders: ReadonlyMap<number, string>, brokers: readonly string[]) {
  const heldBy = (broker: string): number[] => [...leaders].filter(([, one]) => one === broker).map(([id]) => id);
  const fullestFirst = [...brokers].sort((a, b) => heldBy(b).length - heldBy(a).length);
  const wanted = new Map<number, string>();
  const freeSlots: string[] = [];
  fullestFirst.forEach((broker, at) => {
    const share = Math.floor(count / brokers.length) + (at < count % brokers.length ? 1 : 0);
    const kept = heldBy(broker).slice(0, share);
    for (const queueId of kept) wanted.set(queueId, broker);
    for (let slot = kept.length; slot < share; slot++) freeSlots.push(broker);
  });
  for (let queueId = 0; queueId < count; queueId++) {
    if (!wanted.has(queueId)) wanted.set(queueId, freeSlots.shift() as string);
  }
  return wanted;
}

/** Returns mappings extended to `count` queues. Existing queues do not move. */
export function planGrowth(mappings: BrokerMappings, count: number, brokers: readonly string[]): BrokerMappings {
  const leaders = leadersOf(mappings);
  if (count <= leaders.size) {
    throw new ClientError('BAD_OPTION', `the topic has ${leaders.size} queues, and a static topic only grows`);
  }
  const after = new Map(mappings);
  const led = new Map(brokers.map((broker) => [broker, 0]));
  for (const broker of leaders.values()) led.set(broker, (led.get(broker) ?? 0) + 1);
  for (let queueId = leaders.size; queueId < count; queueId++) {
    const [broker, has] = [...led].filter(([one]) => brokers.includes(one)).sort(([, a], [, b]) => a - b)[0] as [
      string,
      number,
    ];
    led.set(broker, has + 1);
    append(after, broker, queueId, [], 0);
  }
  return after;
}

/** Returns mappings in which `brokers` lead all queues. New mapping items have no logical offset yet. */
export function planRemapping(
  mappings: BrokerMappings,
  brokers: readonly string[],
): { readonly after: BrokerMappings; readonly moves: readonly Move[] } {
  const leaders = leadersOf(mappings);
  const after = new Map(mappings);
  const moves: Move[] = [];
  for (const [queueId, to] of assignLeaders(leaders.size, leaders, brokers)) {
    const from = leaders.get(queueId) as string;
    if (from === to) continue;
    moves.push({ queueId, from, to });
    const items = append(after, to, queueId, mappings.get(from)?.hosted.get(queueId) ?? [], -1);
    host(after, from, queueId, items);
  }
  return { after, moves };
}

/** Offset gap for messages still in flight to the old leader, as in RocketMQ. */
const GAP = 10_000;

/**
 * Sets the new leader's first logical offset.
 * @param end the old leader's final physical max offset
 */
export function withLogicOffset(mappings: BrokerMappings, { queueId, from, to }: Move, end: number): BrokerMappings {
  const items = mappings.get(to)?.hosted.get(queueId) ?? [];
  const [old, fresh] = items.slice(-2) as [LogicQueueMappingItem, LogicQueueMappingItem];
  const logicalEnd = old.logicOffset + Math.max(0, end - old.startOffset);
  const logicOffset = Math.ceil((logicalEnd + GAP / 2) / GAP) * GAP;
  const decided = [...items.slice(0, -1), { ...fresh, logicOffset }];
  const after = new Map(mappings);
  for (const broker of [from, to]) host(after, broker, queueId, decided);
  return after;
}

function append(
  mappings: Map<string, BrokerMapping>,
  broker: string,
  queueId: number,
  before: readonly LogicQueueMappingItem[],
  logicOffset: number,
): readonly LogicQueueMappingItem[] {
  const { queues, hosted } = mappings.get(broker) ?? EMPTY_MAPPING;
  const gen = (before.at(-1)?.gen ?? -1) + 1;
  const open = { startOffset: 0, endOffset: -1, timeOfStart: -1, timeOfEnd: -1 };
  const items = [...before, { gen, queueId: queues, bname: broker, logicOffset, ...open }];
  mappings.set(broker, { queues: queues + 1, hosted: new Map(hosted).set(queueId, items) });
  return items;
}

function host(
  mappings: Map<string, BrokerMapping>,
  broker: string,
  queueId: number,
  items: readonly LogicQueueMappingItem[],
): void {
  const share = mappings.get(broker) ?? EMPTY_MAPPING;
  mappings.set(broker, { ...share, hosted: new Map(share.hosted).set(queueId, items) });
}
