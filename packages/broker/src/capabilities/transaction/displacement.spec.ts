import { silentLog } from '@batonmq/host';
import { silentLimits } from '@batonmq/host/internals';
import { HALF_TOPIC, MAGIC_V1 } from '@batonmq/message';
import { Pool } from '@batonmq/remoting/internals';
import type { Half } from './half-message';
import { HalfMessages } from './half-messages';
import type { OpenTransactions } from './open-transactions';
import { TransactionCheck } from './transaction-check';
import { TransactionLeader } from './transaction-leader';
import { TransactionService } from './transaction-service';

const MAX_OPEN = 100_000;

/** An empty message in the topic `T`. */
function emptyRecord(): Buffer {
  const record = Buffer.concat([Buffer.alloc(88), Buffer.from('\u0001T\0\0')]);
  record.writeInt32BE(record.length, 0);
  record.writeInt32BE(MAGIC_V1, 4);
  return record;
}

/** A master with `count` open transactions, whose producers are offline. Those in `checked` have had 15 checks. */
function master(count: number, checked: number[], transactionCheckMax?: number, memoryBytes = Infinity) {
  const due = new Set<() => void>();
  const after = (_ms: number, task: () => void) => {
    due.add(task);
    return () => due.delete(task);
  };
  const discarded: number[] = [];
  const stored = { status: 'PUT_OK', physicalOffset: 0, endOffset: 1 };
  const store = {
    reads: { attempt: (read: () => unknown) => read() },
    log: { minOffset: () => 0 },
    queueOffsetAt: () => 0,
    recordAtTrustedOffset: emptyRecord,
    putDerived: () => stored,
    putReserved: ({ body }: { body: Buffer }) => discarded.push(Number.parseInt(String(body))) && stored,
    dispatchedOffset: () => 1,
    isDispatchBehind: () => false,
  };
  const log = { scope: { timers: { after } }, appliedOffset: 0, now: () => ({ monotonicMs: 0, wallMs: 10_000 }) };
  let halves = new Map<number, Half>();
  const add = (open: OpenTransactions) => {
    ({ halves } = open);
    for (let offset = 0; offset < count; offset++) {
      open.halves.set(offset, { offset, physicalOffset: offset, storeTimestamp: 0, realTopic: 'T' } as Half);
    }
    const leader = new TransactionLeader({ store } as never, open, log as never, undefined);
    for (const offset of checked) leader.checksOf(open.halves.get(offset)!).count = 15;
    return { leader };
  };
  const deps = {
    host: { log: silentLog, limits: silentLimits() },
    state: { add },
    store,
    topics: { get: () => ({}), deletedAt() {} },
    acks: { rejection() {} },
    clients: { producerGroup() {} },
  };
  const service = new TransactionService(deps as never);
  const options = { transactionCheckMax, transactionTimeOut: 0, fileReservedTime: 72 };
  const check = new TransactionCheck(deps as never, service, options as never);
  const settle = (): number[] => {
    for (const task of due) if (due.delete(task)) task();
    return discarded;
  };
  check.lead({ timers: { after: jest.fn().mockImplementationOnce(after) } } as never);
  settle();

  const hook = new HalfMessages(service, check, {} as never, {} as never, {} as never);
  const payer = new Pool(silentLimits(), 'memory.state' as never, memoryBytes).payer(undefined);
  const send = (): void => {
    const queueOffset = halves.size;
    hook.charge({ topic: HALF_TOPIC, properties: '' } as never, payer)!({ status: 'PUT_OK', queueOffset } as never);
    halves.set(queueOffset, { offset: queueOffset } as Half);
  };
  return { send, settle, service, payer };
}

it('at the limit, admits a transaction for each old one that has had 15 checks, and discards that', () => {
  const { send, settle } = master(MAX_OPEN, [70, 7, 700]);
  expect(settle()).toEqual([]);
  send();
  send();
  expect(settle()).toEqual([7, 70]);
});

it('rejects a transaction at the limit while none has had 15 checks', () => {
  const { send, settle } = master(MAX_OPEN, []);
  expect(send).toThrow(/no room/);
  expect(settle()).toEqual([]);
});

it('keeps all checks that transactionCheckMax promises', () => {
  const { send, settle } = master(MAX_OPEN, [7], 90);
  expect(send).toThrow(/no room/);
  expect(settle()).toEqual([]);
});

it('discards nothing below the limit', () => {
  const { send, settle } = master(10, [7]);
  send();
  expect(settle()).toEqual([]);
});

it('makes room in the same way when the memory for clients is full', () => {
  const { send, settle, service, payer } = master(10, [7], undefined, 10_000);
  service.opened(7, payer.reserve(10_000));
  send();
  expect(settle()).toEqual([7]);
});
