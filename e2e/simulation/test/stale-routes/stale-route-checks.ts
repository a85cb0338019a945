import { firstFew } from '../../src/checks/check';
import type { ReplicaState } from '../../src';
import type { Sent } from '../../src/clients/stale-route-sender';

/** A request forwarded from one replica to another. */
export interface ForwardedRequest {
  readonly from: string;
  readonly number: number;
}

export interface StaleRouteContext {
  readonly sent: readonly Sent[];
  readonly passed: readonly ForwardedRequest[];
  readonly master: ReplicaState;
}

type Check = (evidence: StaleRouteContext) => string[];

/** Each client attempt stores at most one message, however often it is forwarded. */
const executedOnce: Check = ({ sent, master }) => {
  const copies = new Map<number, number>();
  for (const messages of master.queues.values()) {
    for (const { number } of messages.values()) copies.set(number, (copies.get(number) ?? 0) + 1);
  }
  return sent.flatMap(({ number, addresses }) =>
    (copies.get(number) ?? 0) > addresses.length
      ? [`message ${number} is there ${copies.get(number)} times after ${addresses.length} attempts`]
      : [],
  );
};

/** Forwarding keeps the queue: a message is in a queue for which it was sent, at the position in the response. */
const inItsQueue: Check = ({ sent, master }) =>
  sent.flatMap(({ number, queueIds, at }) => {
    if (at === undefined) return [];
    const there = master.queues.get(at.queueId)?.get(at.queueOffset)?.number;
    return queueIds.includes(at.queueId) && there === number
      ? []
      : [
          `message ${number} for queue ${queueIds} was acknowledged as ${at.queueId}@${at.queueOffset}; there is ${there}`,
        ];
  });

/** Acknowledged messages with the same key are stored in send order. */
const inOrder: Check = ({ sent }) => {
  const lastOf = new Map<number, Sent>();
  return sent.flatMap((one) => {
    if (one.key === undefined || one.at === undefined) return [];
    const before = lastOf.get(one.key)?.at;
    lastOf.set(one.key, one);
    const isAfter =
      before === undefined || (before.queueId === one.at.queueId && before.queueOffset < one.at.queueOffset);
    return isAfter ? [] : [`message ${one.number} of key ${one.key} is not behind its predecessor`];
  });
};

/** A request is forwarded at most one hop. */
const noLoops: Check = ({ sent, passed }) => {
  const askedOf = new Map(sent.map(({ number, addresses }) => [number, addresses]));
  return passed.flatMap(({ from, number }) =>
    askedOf.get(number)?.includes(from) === false
      ? [`${from} forwarded message ${number}, which no client sent there`]
      : [],
  );
};

const checks: Readonly<Record<string, Check>> = {
  'a request is executed once': executedOnce,
  'a message is in its queue': inItsQueue,
  'order is kept': inOrder,
  'nothing is forwarded twice': noLoops,
};

export const checkStaleRoutes = (evidence: StaleRouteContext): string[] =>
  Object.entries(checks).flatMap(([name, check]) => firstFew(check(evidence)).map((line) => `${name}: ${line}`));
