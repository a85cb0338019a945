import { AuthError, checkListedAccount } from '@batonmq/auth';
import { textOf } from '@batonmq/host';
import type { Steps } from '@batonmq/host/internals';
import { Requests, entriesOf, javaUserStores, listedAccounts, type ListedAccount } from '@batonmq/protocol';
import { decodeReply, type Reply, type RequestType } from '@batonmq/remoting';
import type { BrokerCore } from '../../core/core';
import type { SyncSession } from '../../core/sync/sync-session';
import { afterListing, type TrackedAccount } from './user-origins';
import type { UserTable } from './user-table';

/** A few milliseconds of work. */
const USERS_PER_STEP = 50;

/** Copies the users and policies of a Java master to its slave. */
export class JavaUsers {
  /** Why the last copy has failed; empty after a success. */
  problem = '';
  /** Whether this process has copied them once. */
  hasCopied = false;

  constructor(
    private readonly core: Pick<BrokerCore, 'host' | 'replication'>,
    private readonly table: UserTable,
  ) {}

  /** A failure changes nothing. It is reported instead of thrown, because messages must be replicated regardless. */
  async poll(session: SyncSession, logEnd: number): Promise<void> {
    try {
      await this.copy(session, logEnd);
      this.problem = '';
      this.hasCopied = true;
    } catch (error) {
      session.checkOpen();
      if (textOf(error) === this.problem) return;
      this.problem = textOf(error);
      const fields = { master: session.master, error: this.problem };
      this.core.host.log.warn(fields, "failed to copy the Java master's users, so a failover may lose them; retrying");
    }
  }

  private async copy(session: SyncSession, logEnd: number): Promise<void> {
    // Unlike the address, the id survives a move to another machine, and does not survive the loss of the store.
    const broker = String(this.core.replication?.state().masterBrokerId ?? session.master);
    const config = await read(session, Requests.GetBrokerConfig);
    const { hasUsers, hasPolicies } = javaUserStores(config);
    if (!hasUsers) return;
    const users = await read(session, Requests.AuthListUser);
    if (users.length === 0 && config.get('authenticationEnabled') === 'true') {
      throw new AuthError('BAD_USER', 'the master lists no user, not even the one that has signed the request');
    }
    const acls = hasPolicies ? await read(session, Requests.AuthListAcl) : [];
    await session.run(this.merge(broker, listedAccounts(users, acls), hasPolicies, logEnd));
  }

  /** Changes the table only in its last step, when every account has turned out to be valid. */
  private *merge(broker: string, accounts: ListedAccount[], hasPolicies: boolean, logEnd: number): Steps<void> {
    const hash = (text: string): string => this.core.host.checksums.md5(Buffer.from(text)).toString('base64', 0, 9);
    const listed = new Map(accounts.map((account) => [account.username, account]));
    const changed = new Map<string, TrackedAccount>();
    const usernames = new Set([...this.table.trackedNames(), ...listed.keys()]);
    for (const [index, username] of [...usernames].entries()) {
      const account = listed.get(username);
      if (account !== undefined) checkListedAccount(account);
      const before = this.table.tracked(username);
      const after = afterListing(before, { broker, hasPolicies, entries: entriesOf(account) }, hash);
      if (contentOf(after) !== contentOf(before)) changed.set(username, after);
      if ((index + 1) % USERS_PER_STEP === 0) yield;
    }
    for (const [username, account] of changed) this.table.applyCopy(username, account, logEnd);
  }
}

const contentOf = ({ entries, origins }: TrackedAccount): string => JSON.stringify([[...entries], origins]);

async function read<T extends RequestType>(session: SyncSession, type: T): Promise<Reply<T>['body']> {
  return decodeReply(type, await session.fetch(type.code)).body;
}
