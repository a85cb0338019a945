import { textOf, type Cancel, type Host, type Lifecycle } from '@batonmq/host';
import { CheckedFile, parentDirectory, replaceFile } from '@batonmq/host/internals';
import { Requests } from '@batonmq/protocol';
import { call, type RemotingClient, type RemotingCommand } from '@batonmq/remoting';
import { affectedClusters, type ControlledGroup } from './cluster-scope';
import { byName, superAccount, type Account, type Accounts } from './directory';
import { carriedOver, keptUser, superLogins, type GroupUsers, type Login } from './group-users';
import { newUser, readUserInfo } from './user';

const PERIOD_MS = 5000;
const TIMEOUT_MS = 2000;
/** Anyone can cause a fetch with a wrong password, so such fetches are this far apart. */
const PAUSE_MS = 300;
/** How long a request waits for a fetch. A tool must get its denial before it takes the controller to be down. */
const MAX_WAIT_MS = 1000;
/** So many masters of a cluster are asked at once, and further ones only if none of them responds. */
const MAX_MASTERS = 8;

/** What access control needs of its controller. */
export interface GuardedController {
  /** The local file for the users. */
  readonly usersPath: string;
  /** Signs with the cluster credentials. */
  readonly client: Pick<RemotingClient, 'invoke'>;
  groups(): readonly ControlledGroup[];
}

/** The last fetch from one cluster. */
interface Fetched {
  readonly cluster: string;
  /** Oldest group first. */
  readonly tables: readonly GroupUsers[];
  readonly groups: readonly ControlledGroup[];
}

/**
 * The Super users of a controller's clusters, fetched from their masters. They never expire, and they are saved: an
 * operator needs the controller most when no broker serves, and a restart must not bring back a revoked password. The
 * file is local, because the replicated state ends up in etcd and in backups.
 */
export class ControllerUsers implements Accounts, Lifecycle {
  private readonly file: CheckedFile<readonly Fetched[]>;
  private readonly fetched = new Map<string, Fetched>();
  private accounts: ReadonlyMap<string, Account> = new Map();
  /** By cluster. Fetches do not overlap, so that an older response cannot replace a newer one. */
  private readonly fetching = new Map<string, Promise<void>>();
  /** The clusters whose failure has been logged. */
  private readonly failing = new Set<string>();
  private nextRefresh: Promise<void> | undefined;
  private saving = Promise.resolve();
  private saved: Buffer = Buffer.alloc(0);
  private cancel: Cancel | undefined;

  /** @param firstUser the configured administrator, who counts until the first fetch */
  constructor(
    private readonly host: Pick<Host, 'timers' | 'log' | 'files' | 'checksums'>,
    private readonly controller: GuardedController,
    private readonly firstUser: Login | undefined,
  ) {
    this.file = new CheckedFile(host, controller.usersPath, 'controller users');
  }

  account(username: string): Account | undefined {
    return this.accounts.get(username);
  }

  refresh(): Promise<void> {
    const { timers } = this.host;
    this.nextRefresh ??= new Promise((resolve) => {
      timers.after(MAX_WAIT_MS, resolve);
      timers.after(PAUSE_MS, () => {
        this.nextRefresh = undefined;
        void this.fetchAll().then(resolve);
      });
    });
    return this.nextRefresh;
  }

  async start(): Promise<void> {
    const { host, file, firstUser } = this;
    const content = this.read();
    if (content === 'damaged') {
      host.log.error(
        { file: file.path },
        'the saved users are unreadable: only the cluster credentials work until a master responds',
      );
    } else if (content !== 'missing') {
      for (const one of content) this.fetched.set(one.cluster, one);
      this.index();
    } else if (firstUser !== undefined) {
      this.accounts = byName([superAccount(firstUser.username, firstUser.password)]);
    }
    this.cancel = host.timers.every(PERIOD_MS, () => void this.fetchAll());
    void this.fetchAll();
  }

  async stop(): Promise<void> {
    this.cancel?.();
    this.cancel = undefined;
    await this.saving;
  }

  /** Failovers need no users, so a bad sector in this file must not keep the controller from starting. */
  private read(): readonly Fetched[] | 'missing' | 'damaged' {
    try {
      return this.file.read();
    } catch (error) {
      this.host.log.warn({ error: textOf(error) }, 'failed to read the saved users');
      return 'damaged';
    }
  }

  /** A restarted controller may know no groups until it has a leader, but must learn of revocations before that. */
  private groups(): readonly ControlledGroup[] {
    const current = this.controller.groups();
    return current.length > 0 ? current : [...this.fetched.values()].flatMap(({ groups }) => groups);
  }

  private async fetchAll(): Promise<void> {
    if (this.cancel === undefined) return;
    const groups = this.groups();
    for (const cluster of new Set(groups.map(({ clusterName }) => clusterName))) {
      if (this.fetching.has(cluster)) continue;
      const own = groups.filter(({ clusterName }) => clusterName === cluster);
      this.fetching.set(
        cluster,
        this.fetch(cluster, own).finally(() => this.fetching.delete(cluster)),
      );
    }
    await Promise.all(this.fetching.values());
  }

  private async fetch(cluster: string, groups: readonly ControlledGroup[]): Promise<void> {
    const masters = groups.flatMap(({ brokerName, masterAddress: address }) =>
      address ? { brokerName, address } : [],
    );
    let error: string | undefined;
    const failed = (cause: unknown): undefined => {
      error = textOf(cause);
    };
    while (masters.length > 0) {
      const asked = masters
        .splice(0, MAX_MASTERS)
        .map((one) => this.usersAt(one.brokerName, one.address).catch(failed));
      const tables = (await Promise.all(asked)).filter((table) => table !== undefined);
      if (this.cancel === undefined) return;
      if (tables.length === 0) continue;
      this.update(cluster, groups, tables);
      this.failing.delete(cluster);
      this.index();
      this.saving = this.saving.then(() => this.save());
      return;
    }
    if (error === undefined || this.failing.has(cluster)) return;
    this.failing.add(cluster);
    this.host.log.warn({ cluster, error }, 'failed to fetch users from the masters; keeping the last known ones');
  }

  private update(cluster: string, groups: readonly ControlledGroup[], fetched: readonly GroupUsers[]): void {
    const carried = carriedOver(this.fetched.get(cluster)?.tables ?? [], fetched);
    const tables = groups.flatMap(({ brokerName }, position) => {
      // A later group is not asked regularly, so its table would never be brought up to date.
      const known = position < MAX_MASTERS ? [...fetched, ...carried] : fetched;
      return known.filter((table) => table.brokerName === brokerName);
    });
    this.fetched.set(cluster, { cluster, tables, groups });
  }

  /** @returns undefined unless the broker is master: it may have been restarted with an old or an empty store */
  private async usersAt(brokerName: string, address: string): Promise<GroupUsers | undefined> {
    const { client } = this.controller;
    const status = await call(client, address, Requests.GetBrokerHaStatus, {}, undefined, TIMEOUT_MS);
    if (!status.body.master) return undefined;
    const { body } = await call(client, address, Requests.AuthListUser, {}, undefined, TIMEOUT_MS);
    return { brokerName, users: body.map((user) => keptUser(newUser(user.username, readUserInfo(user)))) };
  }

  /** Users of several clusters are one account only if they have the same name and the same password. */
  private index(): void {
    const logins = new Map<string, Login & { readonly clusters: Set<string> }>();
    for (const { cluster, tables } of this.fetched.values()) {
      for (const { username, password } of superLogins(tables)) {
        const key = JSON.stringify([username, password]);
        const login = logins.get(key) ?? { username, password, clusters: new Set<string>() };
        login.clusters.add(cluster);
        logins.set(key, login);
      }
    }
    this.accounts = byName(
      Array.from(logins.values(), ({ username, password, clusters }) => ({
        ...superAccount(username, password),
        restriction: (request: RemotingCommand) => this.restrictionOf(request, clusters),
      })),
    );
  }

  private restrictionOf(request: RemotingCommand, own: ReadonlySet<string>): string | undefined {
    const groups = this.groups();
    if (!groups.some(({ clusterName }) => own.has(clusterName))) return "the user's cluster has been removed";
    const foreign = affectedClusters(request, groups).find((cluster) => !own.has(cluster));
    return foreign === undefined
      ? undefined
      : `it also needs a Super user of the cluster "${foreign}", or the cluster credentials`;
  }

  private async save(): Promise<void> {
    const { host, file } = this;
    const content = file.encode([...this.fetched.values()]);
    if (content.equals(this.saved)) return;
    try {
      host.files.makeDirs(parentDirectory(file.path));
      await replaceFile(host.files, file.path, content, { secret: true });
      this.saved = content;
    } catch (error) {
      host.log.error(
        { file: file.path, error: textOf(error) },
        'failed to save the users: after a restart, old passwords would work until a master responds',
      );
    }
  }
}
