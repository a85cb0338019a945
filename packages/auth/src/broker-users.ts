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
/** All brokers should have the same users. A few are queried in case some are down. */
const MAX_BROKERS = 8;

type Invoke = (address: string, request: OutgoingRequest, timeoutMs: number) => Promise<RemotingCommand>;

/**
 * Caches the brokers' users on a node without a user table (name server, proxy). Fetches them from registered masters
 * (requests 3005 and 3010) every ten seconds, and on an unknown user at most five times per second. Requires Super user
 * credentials. Failed fetches are logged.
 */
export class BrokerUsers implements Accounts {
  private readonly tables = new Map<string, Directory>();
  /** The tables of replaced masters, until a current master's is loaded. They miss revocations, so they expire. */
  private former: { readonly tables: readonly Directory[]; readonly untilMs: number } | undefined;
  /** The pending refresh. It has not started yet, so callers that share it get fresh data. */
  private next: Promise<void> | undefined;
  private lastFetchMs = -Infinity;
  /** How long each table last took to load. */
  private readonly loadMs = new WeakMap<Directory, number>();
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
    if (this.former !== undefined && this.host.clock.monotonicMs() >= this.former.untilMs) this.former = undefined;
    for (const table of this.former?.tables ?? this.tables.values()) {
      const account = table.account(username);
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
    const loadMs = [...this.tables.values()].reduce((sum, table) => sum + (this.loadMs.get(table) ?? 0), 0);
    const pauseMs = Math.min(Math.max(MIN_PAUSE_MS, loadMs / CPU_SHARE), PERIOD_MS);
    const waitMs = this.lastFetchMs + pauseMs - this.host.clock.monotonicMs();
    if (waitMs > 0) await new Promise<void>((resolve) => void this.host.timers.after(waitMs, resolve));
  }

  /** Cached users are kept if their broker does not respond, or if no master is registered. */
  private async read(): Promise<void> {
    const addresses = (await this.masters()).slice(0, MAX_BROKERS);
    if (addresses.length === 0) return;
    const tables = [...this.tables.values()];
    for (const address of [...this.tables.keys()]) if (!addresses.includes(address)) this.tables.delete(address);
    if (tables.length > 0 && this.tables.size === 0)
      this.former = { tables, untilMs: this.host.clock.monotonicMs() + FORMER_MS };
    await Promise.all(addresses.map((address) => this.readOne(address)));
  }

  private async readOne(address: string): Promise<void> {
    try {
      const [users, acls] = await Promise.all([
        this.list(address, Requests.AuthListUser),
        this.withPolicies ? this.list(address, Requests.AuthListAcl) : [],
      ]);
      const beganMs = this.host.clock.monotonicMs();
      const policies = new Map(acls.map((acl) => [acl.subject, acl.policies]));
      const table = new Directory();
      table.load({
        users: users.map((user) => ({ ...user, policies: policies.get(`User:${user.username}`) })),
      });
      this.tables.set(address, table);
      this.former = undefined;
      this.loadMs.set(table, this.host.clock.monotonicMs() - beganMs);
    } catch (error) {
      this.host.log.warn({ address, error: textOf(error) }, 'failed to fetch users from broker');
    }
  }

  private async list<T>(address: string, type: RequestType<object, unknown, unknown, T>): Promise<T> {
    return decodeReply(type, await this.invoke(address, type.request({}), TIMEOUT_MS)).body;
  }
}
