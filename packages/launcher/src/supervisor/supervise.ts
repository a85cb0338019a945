import type { Host, Lifecycle } from '@batonmq/host';
import { PassedSockets } from '@batonmq/host/internals';
import type { Composition, Properties } from '../launch';
import { networkFor, withLimits } from '../network';
import type { SupervisedAddresses } from './listeners';
import type { ChildCommand } from './restarting-child';
import { Supervisor } from './supervisor';

/** A program whose ports stay open while a supervisor restarts it. */
export interface SupervisedProgram {
  /**
   * The second argument is true if a parent process started this one with an IPC channel.
   * @returns undefined to run without a supervisor
   */
  addresses(properties: Properties, hasParent: boolean): SupervisedAddresses | undefined;
  /** Creates the fallback that serves the ports while the child is down. `brokerServes` receives the child's state. */
  fallback(host: Host, properties: Properties): Lifecycle & { brokerServes(serves: boolean): void };
}

/** The command line of this process. */
export function ownCommand(): ChildCommand {
  const [, program = '', ...args] = process.argv;
  return { program, args };
}

/**
 * Makes this process the supervisor of a program that runs as its child
 * (docs/decisions/0012-forwarding-and-supervisor.md).
 * @param command by default, that of this process
 * @returns the components to start; `isReady` is false while the child is down or starting; `network` has the child's
 * TLS settings
 */
export function supervise(
  supervised: SupervisedProgram,
  host: Host,
  properties: Properties,
  addresses: SupervisedAddresses,
  command = ownCommand(),
): Composition & Pick<Host, 'network'> & { isReady(): boolean } {
  const fallbackSockets = new PassedSockets(addresses.ports);
  const limited = withLimits(host, properties);
  const network = networkFor(limited, properties, fallbackSockets);
  const fallback = supervised.fallback({ ...limited, network }, properties);
  const options = { ...addresses, ...command };
  const supervisor = new Supervisor(host.log, options, fallbackSockets, (byChild) => fallback.brokerServes(byChild));
  return { components: [fallback, supervisor], ready: () => [], network, isReady: () => supervisor.isReady };
}
