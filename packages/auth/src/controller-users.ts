import { errorFields, type Host, type Lifecycle } from '@batonmq/host';
import { CheckedFile, parentDirectory, replaceFile } from '@batonmq/host/internals';
import { Requests } from '@batonmq/protocol';
import { call, type RemotingClient, type RemotingCommand } from '@batonmq/remoting';
import { NO_POLICIES } from './acl';
import { changedAtController, type ControlledGroup } from './cluster-scope';
import { ClusterUsers, type KnownCluster } from './cluster-users';
import { accountOf, superAccount, type Account, type Accounts } from './directory';
import { keepMissed } from './group-users';
import { newUser, readUserInfo, type User } from './user';

const PERIOD_MS = 5000;
const TIMEOUT_MS = 2000;
/** How long a request waits for a fetch. A tool must get its denial before it takes the controller to be down. */
const MAX_WAIT_MS = 1000;

/** What access control needs of its controller. */
export interface GuardedController {
  /** The local file for the users. */
  readonly usersPath: string;
  /** Signs with the cluster credentials. */
  readonly client: Pick<RemotingClient, 'invoke'>;
  groups(): readonly ControlledGroup[];
}

/** A user as a controller keeps it. Only an enabled Super user has its password here. */
interface KeptUser {
  readonly username: string;
  readonly password?: string;
}

/** The last fetch from one cluster, as it is saved. */
interface Fetched {
  readonly cluster: string;
  /** Oldest group first. */
  readonly tables: readonly { readonly brokerName: string; readonly users: readonly KeptUser[] }[];
  readonly groups: readonly ControlledGroup[];
}

/**
 * The Super users of a controller's clusters, fetched from their masters. They never expire, and they are saved: an
 * operator needs the controller most when no broker serves, and a restart must not bring back a revoked password. The
 * file is local, because the replicated state ends up in etcd and in backups.
 */
export class ControllerUsers implements Accounts, Lifecycle {
  private readonly file: CheckedFile<readonly Fetched[]>;
  private readonly users: ClusterUsers;
  private firstAccount: Account | undefined;
  private saving = Promise.resolve();
  private saved: Buffer = Buffer.alloc(0);

  /** @param firstUser the configured administrator, who counts until the first fetch */
  constructor(
    private readonly host: Pick<Host, 'clock' | 'timers' | 'log' | 'files' | 'checksums'>,
    private readonly controller: GuardedController,
    private readonly firstUser: Required<KeptUser> | undefined,
  ) {
    this.file = new CheckedFile(host, controller.usersPath, 'controller users');
    this.users = new ClusterUsers(host, {
      periodMs: PERIOD_MS,
      unlistedMs: 0,
      retention: keepMissed,
      groups: () => this.groups(),
      fetch: (address) => this.usersAt(address),
      onFetched: () => {
        this.firstAccount = undefined;
        this.saving = this.saving.then(() => this.save());
      },
    });
  }

  account(username: string): Account | undefined {
    const account = this.users.account(username) ?? this.firstAccount;
    return account?.user.username === username && account.user.userStatus === 'enable' ? account : undefined;
  }

  refresh(): Promise<void> {
    return new Promise((resolve) => {
      const cancel = this.host.timers.after(MAX_WAIT_MS, resolve);
      void this.users.refresh().then(cancel).then(resolve);
    });
  }

  whyNoUsers(): string | undefined {
    return this.users.whyNoUsers();
  }

  /** The clusters that a request to the controller can change. */
  changedClusters(request: RemotingCommand): readonly string[] {
    return changedAtController(request, this.groups());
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
      for (const one of content) this.users.restore(restored(one));
    } else if (firstUser !== undefined) {
      this.firstAccount = superAccount(firstUser.username, firstUser.password);
    }
    await this.users.start();
    void this.users.refresh();
  }

  async stop(): Promise<void> {
    await this.users.stop();
    await this.saving;
  }

  /** Failovers need no users, so a bad sector in this file must not keep the controller from starting. */
  private read(): readonly Fetched[] | 'missing' | 'damaged' {
    try {
      return this.file.read();
    } catch (error) {
      this.host.log.warn({ ...errorFields(error) }, 'failed to read the saved users');
      return 'damaged';
    }
  }

  /** A restarted controller may know no groups until it has a leader, but must learn of revocations before that. */
  private groups(): readonly ControlledGroup[] {
    const current = this.controller.groups();
    return current.length > 0 ? current : this.users.known.flatMap(({ groups }) => groups);
  }

  /** @returns undefined unless the broker is master: it may have been restarted with an old or an empty store */
  private async usersAt(address: string): Promise<(() => Account[]) | undefined> {
    const { client } = this.controller;
    const status = await call(client, address, Requests.GetBrokerHaStatus, {}, undefined, TIMEOUT_MS);
    if (!status.body.master) return undefined;
    const { body } = await call(client, address, Requests.AuthListUser, {}, undefined, TIMEOUT_MS);
    return () => body.map((user) => keptAccount(keptUser(newUser(user.username, readUserInfo(user)))));
  }

  private async save(): Promise<void> {
    const { host, file } = this;
    const content = file.encode(this.users.known.map(toSave));
    if (content.equals(this.saved)) return;
    try {
      host.files.makeDirs(parentDirectory(file.path));
      await replaceFile(host.files, file.path, content, { secret: true });
      this.saved = content;
    } catch (error) {
      host.log.error(
        { file: file.path, ...errorFields(error) },
        'failed to save the users: after a restart, old passwords would work until a master responds',
      );
    }
  }
}

const keptUser = ({ username, password, userType, userStatus }: User): KeptUser =>
  userType === 'Super' && userStatus === 'enable' ? { username, password } : { username };

/** Other users are kept as disabled accounts, which hide a Super user of the same name in a later group. */
const keptAccount = ({ username, password }: KeptUser): Account =>
  password === undefined
    ? accountOf({ username, password: '', userType: 'Normal', userStatus: 'disable' }, NO_POLICIES)
    : superAccount(username, password);

const toSave = ({ name, tables, groups }: KnownCluster): Fetched => ({
  cluster: name,
  tables: tables.map(({ brokerName, accounts }) => ({
    brokerName,
    users: Array.from(accounts.values(), ({ user }) => keptUser(user)),
  })),
  groups,
});

const restored = ({ cluster, tables, groups }: Fetched): KnownCluster => ({
  name: cluster,
  tables: tables.map(({ brokerName, users }) => ({
    brokerName,
    address: '',
    accounts: new Map(users.map((user) => [user.username, { ...keptAccount(user), cluster }])),
    askedMs: -Infinity,
    loadMs: 0,
    expiresMs: Infinity,
  })),
  groups,
});
