import { Clients, type Setup } from './clients';
import { KIB, MIB, type Costs } from './cost-meter';

interface Workload extends Partial<Setup> {
  /** The number of steps that are measured. As many run before, to warm up. */
  readonly count?: number;
  readonly messagesPerStep?: number;
  prepare?(clients: Clients, messages: number): unknown;
  step(clients: Clients, index: number): Promise<unknown>;
}

const send: Workload = { step: (clients, index) => clients.send('broker', index) };
const relayedSend: Workload = { step: (clients, index) => clients.send('proxy', index) };
const transaction: Workload = { step: (clients, index) => clients.sendAndCommit(index) };
const reading = (step: Workload['step']): Workload => ({
  prepare: (clients, messages) => clients.fill(messages),
  step,
});
const pull = reading((clients, index) => clients.pull('broker', index));
const pop = reading((clients) => clients.pop('broker'));
const large = { bodyBytes: 16 * KIB };

/** Unless stated otherwise: one replica, one queue, bodies of 1 KiB, and one request at a time. */
export const WORKLOADS = {
  send,
  'send of 16 KiB': { ...send, ...large },
  'send with access control': { ...send, hasAccessControl: true },
  'replicated send': { ...send, replicas: 3 },
  'replicated send of 64 KiB': { ...send, replicas: 3, bodyBytes: 64 * KIB, count: 90 },
  'replicated send of 1 MiB': { ...send, replicas: 3, bodyBytes: MIB, count: 6 },
  'replicated sends, 32 at once': {
    replicas: 3,
    queues: 8,
    count: 10,
    messagesPerStep: 32,
    step: (clients, index) =>
      Promise.all(Array.from({ length: 32 }, (_, at) => clients.send('broker', 32 * index + at))),
  },
  'replicated batch of 32': {
    replicas: 3,
    count: 10,
    messagesPerStep: 32,
    prepare: (clients) => clients.prepareBatch(32),
    step: (clients, index) => clients.sendBatch(index),
  },
  'replicated transaction': { ...transaction, replicas: 3 },
  'transaction with access control': { ...transaction, hasAccessControl: true },
  'pull of 16 KiB': { ...pull, ...large },
  'pull with access control': { ...pull, hasAccessControl: true },
  'pull of 32 from the files of eight queues': {
    // Twice as many messages follow, so that those which are read have left the tail cache.
    prepare: (clients, messages) => clients.fill(3 * messages),
    step: (clients, index) => clients.pull('broker', index, 32),
    queues: 8,
    count: 16,
    messagesPerStep: 32,
    brokerKeys: { tailCacheBytes: String(MIB) },
  },
  'pull of 8 from the files of 32 queues': {
    prepare: (clients, messages) => clients.fill(4 * messages),
    // Each queue is read at another position.
    step: (clients, index) => clients.pull('broker', index + 32 * (index % 4), 8),
    queues: 32,
    count: 32,
    messagesPerStep: 8,
    brokerKeys: { tailCacheBytes: String(MIB) },
  },
  'pop of 16 KiB': { ...pop, ...large },
  'replicated pop with access control': { ...pop, replicas: 3, hasAccessControl: true },
  'relayed send': relayedSend,
  'relayed send of 16 KiB': { ...relayedSend, ...large },
  // This body spans two reads of a socket.
  'relayed send of 96 KiB': { ...relayedSend, bodyBytes: 96 * KIB },
  'relayed pull of 16 KiB': { ...reading((clients, index) => clients.pull('proxy', index)), ...large },
  'gRPC send of 16 KiB': {
    ...large,
    prepare: (clients, messages) => clients.prepareGrpcSends(messages),
    step: (clients, index) => clients.grpcSend(index),
  },
  'gRPC receive and ack of 16 KiB': { ...reading((clients) => clients.grpcReceiveAndAck()), ...large },
} satisfies Record<string, Workload>;

export type WorkloadName = keyof typeof WORKLOADS;

/** @param inject runs right before the warm-up */
export async function costsOf(name: WorkloadName, inject?: (clients: Clients) => void): Promise<Costs> {
  const workload: Workload = WORKLOADS[name];
  const defaults = { replicas: 1, bodyBytes: KIB, queues: 1, hasAccessControl: false, brokerKeys: {} };
  const setup = { ...defaults, count: 40, messagesPerStep: 1, ...workload };
  const clients = new Clients(setup);
  await clients.start();
  await workload.prepare?.(clients, 2 * setup.count * setup.messagesPerStep);
  inject?.(clients);
  return clients.meter.measure(setup, (index) => workload.step(clients, index));
}
