import type { Socket } from 'node:net';
import type { Lifecycle, Logger } from '@batonmq/host';
import type { PassedSockets } from '@batonmq/host/internals';
import { Listeners, type SupervisedAddresses } from './listeners';
import { RestartingChild, type ChildCommand } from './restarting-child';

/**
 * Holds the listening sockets, passes accepted connections to a child process and restarts the child when it exits.
 * While the child is down, connections go to a fallback in this process, so clients never see a closed port.
 */
export class Supervisor implements Lifecycle {
  private readonly listeners: Listeners;
  private readonly child: RestartingChild;

  /**
   * @param fallbackSockets receives connections while the child is not listening
   * @param serving called when the child starts or stops accepting connections
   */
  constructor(
    log: Logger,
    options: SupervisedAddresses & ChildCommand,
    fallbackSockets: PassedSockets,
    serving: (byChild: boolean) => void,
  ) {
    const accept = (port: number, socket: Socket): void => {
      if (!this.child.give(port, socket)) fallbackSockets.deliver(port, socket);
    };
    this.listeners = new Listeners(log, options, accept);
    this.child = new RestartingChild(log, { ...options, alwaysResets: true }, { serving, returned: accept });
  }

  /** False while the child is down or starting. */
  get isReady(): boolean {
    return this.child.isReady;
  }

  /**
   * Resolves when the child is ready.
   * @throws HostError ADDRESS_IN_USE, NETWORK; CHILD_FAILED or CHILD_KILLED if the child exits before it is ready
   */
  async start(): Promise<void> {
    await this.listeners.open();
    await this.child.start();
  }

  async stop(): Promise<void> {
    await this.child.stop();
    this.listeners.close();
  }
}
