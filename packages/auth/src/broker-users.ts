import { textOf, type Cancel, type Host } from '@batonmq/host';
import { Requests } from '@batonmq/protocol';
import { decodeReply, type OutgoingRequest, type RemotingCommand, type RequestType } from '@batonmq/remoting';
import { Directory, type Account, type Accounts } from './directory';

const PERIOD_MS = 10_000;
/** Minimum refresh interval, so that guessing user names cannot flood the brokers. */
const MIN_PAUSE_MS = 200;
/** Anyone can cause a refresh, so loading large tables may take only this part of the time. */
const CPU_SHARE = 0.05;
const TIMEOUT_MS = 3000;
/** How long the users of a replaced master are kept: enough for another periodic fetch. */
const FORMER_MS = PERIOD_MS + TIMEOUT_MS;
/** The maximum age of an unreachable group's users. Sessions are checked every 10 s, and a revocation may take 30 s. */
const MAX_AGE_MS = 18_000;
/** All brokers should have the same users. A few are queried in case some are down. */
const MAX_BROKERS = 8;

type Invoke = (address: string, request: OutgoingRequest, timeoutMs: number) => Promise<RemotingCommand>;

interface Table {
  readonly directory: Directory;
  readonly fetchedMs: number;
  /** How long it took to load. */
  readonly loadMs: number;
  /** Finite once the table may be missing revocations. */
  expiresMs: number;
}

/**
 * Caches the brokers' users on a node without a user table (name server, proxy). Fetches them from registered masters
 * (requests 3005 and 3010) every ten seconds, and on an unknown user at most five times per second. Requires Super user
 * credentials. Failed fetches are logged.
 */
export class BrokerUsers implements Accounts {
  /** By master, in the order of lookup. */
  private readonly tables = new Map<string, Table>();
  private addresses: readonly string[] = [];
  /** The pending refresh. It has not started yet, so callers that share it get fresh data. */
  private next: Promise<void> | undefined;
  private lastFetchMs = -Infinity;
  private cancel: Cancel = () => {};

  constructor(
    private readonly host: Pick<Host, 'clock' | 'timers' | 'log'>,
    private readonly invoke: Invoke,
    private readonly masters: () => readonly string[] | Promise<readonly string[]>,
    /** Whether to fetch ACLs too. Java brokers without an ACL store fail that request. */
    private readonly withPolicies = true,
  ) {}

  /** The account from the first fetched table that has it; undefined if none does. Sends no request. */
  account(username: string): Account | undefined {
    for (const { directory, expiresMs } of this.tables.values()) {
      if (expiresMs !== Infinity && this.host.clock.monotonicMs() >= expiresMs) continue;
      const account = directory.account(username);
      if (account !== undefined) return account;
    }
    return undefined;
  }

  refresh(): Promise<void> {
    this.next ??= this.whenAllowed().then(() => {
      this.next = undefined;
      this.lastFetchMs = this.host.clock.monotonicMs();
      return this.read();
    });
    return this.next;
  }

  /** Starts the periodic refresh. Does not wait for a first fetch. */
  async start(): Promise<void> {
    this.cancel = this.host.timers.every(PERIOD_MS, () => void this.refresh());
  }

  /** Stops the periodic refresh. */
  async stop(): Promise<void> {
    this.cancel();
  }

  private async whenAllowed(): Promise<void> {
    const loadMs = [...this.tables.values()].reduce((sum, table) => sum + table.loadMs, 0);
    const pauseMs = Math.min(Math.max(MIN_PAUSE_MS, loadMs / CPU_SHARE), PERIOD_MS);
    const waitMs = this.lastFetchMs + pauseMs - this.host.clock.monotonicMs();
    if (waitMs > 0) await new Promise<void>((resolve) => void this.host.timers.after(waitMs, resolve));
  }

  /**
   * While no master responds, the users are kept: otherwise an outage would also lock out those who read from slaves.
   */
  private async read(): Promise<void> {
    const addresses = (await this.masters()).slice(0, MAX_BROKERS);
    if (addresses.length === 0) return;
    this.addresses = addresses;
    const beganMs = this.host.clock.monotonicMs();
    for (const address of this.replaced()) this.demote(address, beganMs + FORMER_MS);
    const loaded = await Promise.all(addresses.map((address) => this.readOne(address)));
    if (!loaded.includes(true)) return;
    for (const [address, { fetchedMs }] of [...this.tables]) {
      if (fetchedMs < beganMs) this.demote(address, fetchedMs + MAX_AGE_MS);
    }
  }

  private replaced(): string[] {
    return [...this.tables.keys()].filter((address) => !this.addresses.includes(address));
  }

  /** Moves a table behind the others, and lets it expire. */
  private demote(address: string, expiresMs: number): void {
    const table = this.tables.get(address);
    if (table === undefined) return;
    table.expiresMs = Math.min(table.expiresMs, expiresMs);
    this.tables.delete(address);
    this.tables.set(address, table);
  }

  private async readOne(address: string): Promise<boolean> {
    try {
      const [users, acls] = await Promise.all([
        this.list(address, Requests.AuthListUser),
        this.withPolicies ? this.list(address, Requests.AuthListAcl) : [],
      ]);
      const fetchedMs = this.host.clock.monotonicMs();
      const policies = new Map(acls.map((acl) => [acl.subject, acl.policies]));
      const directory = new Directory();
      directory.load({
        users: users.map((user) => ({ ...user, policies: policies.get(`User:${user.username}`) })),
      });
      const loadMs = this.host.clock.monotonicMs() - fetchedMs;
      if (!this.addresses.includes(address)) return false;
      this.tables.set(address, { directory, fetchedMs, loadMs, expiresMs: Infinity });
      for (const former of this.replaced()) this.tables.delete(former);
      return true;
    } catch (error) {
      this.host.log.warn({ address, error: textOf(error) }, 'failed to fetch users from broker');
      return false;
    }
  }

  private async list<T>(address: string, type: RequestType<object, unknown, unknown, T>): Promise<T> {
    return decodeReply(type, await this.invoke(address, type.request({}), TIMEOUT_MS)).body;
  }
}
