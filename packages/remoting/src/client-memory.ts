import type { Host } from '@batonmq/host';
import { BufferBudget } from './buffer-budget';
import { InputBudget } from './input-budget';
import { Pool, type Payer } from './pool';

/** The parts of `maxClientMemoryBytes`. All servers of a process share them. */
export interface ClientMemory {
  /** What outlives a request: registrations, subscriptions, long polls, locks and open transactions. */
  readonly state: Pool;
  /** What requests hold while they wait for a broker, a replica or a lookup. */
  readonly requests: Pool;
  /** Requests to clients that they have not read. */
  readonly pushes: Pool;
  /** Responses that clients have not read, and relayed requests that brokers have not read. */
  readonly output: BufferBudget;
}

/** The budgets of a host's process. */
export const clientMemoryOf = ({ limits }: Pick<Host, 'limits'>): ClientMemory => ({
  state: limits.budget('memory.state', (name, bytes) => new Pool(limits, name, bytes, true)),
  requests: limits.budget('memory.requests', (name, bytes) => new Pool(limits, name, bytes, true)),
  pushes: limits.budget('memory.pushes', (name, bytes) => new Pool(limits, name, bytes)),
  output: limits.budget('memory.output', (name, bytes) => new BufferBudget(limits, name, bytes)),
});

/** The budget for the partial frames of a host's process. */
export const inputBudgetOf = (host: Pick<Host, 'limits' | 'clock' | 'timers' | 'network'>): InputBudget =>
  host.limits.budget('memory.input', (_name, bytes) => new InputBudget(host, bytes));

/**
 * Who is charged for a request that a transport holds before access control has checked it.
 * @param user of the connection. With access control, connections without one cannot take the memory of users
 */
export function payerOfInput(
  host: Pick<Host, 'limits' | 'network'>,
  user: string | undefined,
  isControl: boolean,
): Payer {
  const { limits, network } = host;
  if (user !== undefined || !network.hasAccessControl) {
    return clientMemoryOf(host).requests.payer(user, isControl);
  }
  return limits.budget('memory.anonymous', (name, bytes) => new Pool(limits, name, bytes)).payer(undefined);
}
