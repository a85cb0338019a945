import * as fc from 'fast-check';

/** The logical offset at which a static topic continues on its second broker. */
export const MOVED_OFFSET = 1000;

const offset = fc.constantFrom(0, 0, 1, 2, 3, MOVED_OFFSET, MOVED_OFFSET + 1);
/** Messages are sent to queue 0. Queue 1 of a normal topic stays empty, and there is no queue 2. */
const queueId = fc.constantFrom(0, 0, 0, 0, 0, 0, 0, 0, 1, 2);
const count = fc.constantFrom(1, 2, 32);
const tag = fc.constantFrom('red', 'blue');
const filter = fc.constantFrom('*', '*', 'red', 'red || blue');
const property = fc.constantFrom('ORDER_ID', 'TRANSACTION_ID', 'REDIRECT', 'TRACE_CONTEXT', 'ORIGIN_GROUP');
/** Selects one of the messages so far, modulo their number. */
const nth = fc.nat(3);

const operation = <const Type extends string, Fields extends object>(
  type: Type,
  fields: { [K in keyof Fields]: fc.Arbitrary<Fields[K]> },
) => fc.record(fields, { noNullPrototype: true }).map((values) => ({ type, ...(values as Fields) }));

const send = operation('send', { tag, property });
const pull = operation('pull', { queueId, offset, count, filter, commits: fc.boolean() });
const byOffset = fc.oneof(
  send,
  send,
  send,
  pull,
  pull,
  pull,
  pull,
  operation('sendBatch', { tag }),
  operation('sendBack', { nth }),
  operation('queryKey', { tag }),
  operation('commit', { offset }),
  operation('queryOffset', { zeroIfNone: fc.boolean() }),
  operation('maxOffset', { queueId }),
  operation('minOffset', { queueId }),
  operation('earliestTime', { queueId }),
  operation('searchOffset', { isFuture: fc.boolean(), boundaryType: fc.constantFrom('LOWER', 'UPPER') }),
  operation('consumeStats', {}),
  operation('topicStats', {}),
  operation('timeSpan', {}),
  operation('reset', { to: fc.constantFrom('start', 'end', 0, 2) }),
);

const pop = operation('pop', {
  queueId: fc.oneof(queueId, fc.constant(-1)),
  count,
  filter,
  order: fc.boolean(),
  fromEnd: fc.boolean(),
});
const byPop = fc.oneof(
  send,
  send,
  send,
  pop,
  pop,
  pop,
  operation('assignment', {}),
  operation('peek', { count }),
  operation('notification', { order: fc.boolean() }),
  operation('ack', { nth }),
  operation('prolong', { nth }),
);

const grpcSend = operation('grpcSend', { tag, property });
const grpcReceive = operation('grpcReceive', { count, filter });
const byGrpc = fc.oneof(
  grpcSend,
  grpcSend,
  grpcSend,
  grpcReceive,
  grpcReceive,
  grpcReceive,
  operation('grpcRoute', {}),
  operation('grpcAssignment', {}),
  operation('grpcAck', { nth }),
  operation('grpcProlong', { nth }),
  operation('grpcDeadLetter', { nth }),
);

const upTo = <T>(maxLength: number, operations: fc.Arbitrary<T>) => fc.array(operations, { maxLength, size: 'max' });
const any = fc.oneof(byOffset, byOffset, byPop, byGrpc);
/** Most sequences keep to one way of consuming, so that later operations depend on earlier ones. */
const operations = fc.oneof(upTo(30, any), upTo(30, byOffset), upTo(30, byPop), upTo(30, byGrpc));
/** Proxies cache routes for different times, so they first see the topic after the move. */
const aroundMove = fc
  .tuple(upTo(10, byOffset), operations)
  .map(([before, after]) => [...before, { type: 'move' as const }, ...after]);

/** Operations on a new, empty topic: a normal one, an LMQ, or a static topic, which may move to another broker. */
export const sequences = fc.oneof(
  fc.record(
    { subject: fc.constantFrom('topic', 'topic', 'lmq', 'lmq', 'static'), operations },
    { noNullPrototype: true },
  ),
  fc.record({ subject: fc.constantFrom('topic', 'lmq'), operations }, { noNullPrototype: true }),
  fc.record({ subject: fc.constant('static'), operations: aroundMove }, { noNullPrototype: true }),
);

export type Sequence = typeof sequences extends fc.Arbitrary<infer T> ? T : never;
export type Operation = Sequence['operations'][number];
