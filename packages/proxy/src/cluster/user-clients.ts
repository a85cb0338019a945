import type { RemotingClient } from '@batonmq/remoting';

/**
 * Gives each authenticated user its own broker connections. Frames on a connection cannot overtake each other, so on a
 * shared one the large messages of one user would delay the requests of all others until they time out.
 */
export class UserClients {
  /** Has at most one entry per user that an operator has created. Brokers close the idle connections. */
  private readonly byUser = new Map<string, RemotingClient>();
  private isStopped = false;

  constructor(private readonly create: (user: string) => RemotingClient) {}

  of(user: string): RemotingClient {
    let client = this.byUser.get(user);
    if (client === undefined) this.byUser.set(user, (client = this.create(user)));
    if (this.isStopped) void client.stop();
    return client;
  }

  /** Closes all connections. Later requests fail with CONNECTION_CLOSED. */
  async stop(): Promise<void> {
    this.isStopped = true;
    await Promise.all([...this.byUser.values()].map((client) => client.stop()));
  }
}
