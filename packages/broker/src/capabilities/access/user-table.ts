import { Directory, accountJson, readAccount, type Account } from '@batonmq/auth';
import { USER_FIELDS, entriesOf, policiesOf, type AccountEntries, type ListedAccount } from '@batonmq/protocol';
import type { BrokerCore } from '../../core/core';
import { SealedFile } from '../../core/metadata/sealed-file';
import type { Json, MetadataChange, MetadataTable, Rows } from '../../core/metadata/metadata-table';
import { originsAfterEdit, type Origins, type TrackedAccount } from './user-origins';
import { usersPath } from './users-file';

/** Each change rewrites the whole file, so only this many deleted users are remembered. */
const MAX_DELETED_USERS = 1000;

/** The replicated users and their policies. They have their own file, because the journal is not secret. */
export class UserTable {
  /** Shows the confirmed users. Change it only inside {@link stage}. */
  readonly directory: Directory;
  private readonly table: MetadataTable<Account>;
  /** By user name, also for deleted users. Replicated, because every replica may come to follow a Java master. */
  private readonly origins: MetadataTable<Origins>;
  private staged: Map<string, Account | undefined> | undefined;

  constructor(core: Pick<BrokerCore, 'host' | 'config' | 'metadata' | 'store' | 'startChecks'>) {
    const { host, config, metadata } = core;
    const file = new SealedFile(host, usersPath(config), { secret: true });
    core.startChecks.push(() => file.check(core.store));
    metadata.saveAfter(file);
    const save = (): void => {
      const origins = [...this.origins.confirmed];
      file.update({ ...this.directory.toJson(), ...(origins.length > 0 && { origins }) });
    };

    const table = metadata.table({
      name: 'users',
      parse: readAccount,
      toJson: accountJson,
      load: () => rowsOf(file.read() ?? {}),
      save,
    });

    this.origins = metadata.table({
      name: 'userOrigins',
      parse: (json) => json as Origins,
      load: () => (file.read()?.['origins'] ?? []) as Rows,
      save,
    });

    this.table = table;
    this.directory = new Directory({
      get size() {
        return table.confirmed.size;
      },
      keys: () => table.confirmed.keys(),
      get: (name) =>
        this.staged === undefined ? table.confirmed.get(name) : (this.staged.get(name) ?? table.get(name)),
      set: (name, account) => this.staged?.set(name, account),
      delete: (name) => this.staged?.set(name, undefined),
    });
  }

  /** Whether the log has users, but none of them is confirmed yet. */
  get awaitsFirstUser(): boolean {
    return this.table.confirmed.size === 0 && !this.table.isEmpty;
  }

  onChange(listener: () => void): void {
    this.table.onChange(listener);
  }

  /** Runs `edit` against the users as of the end of the log, and returns its changes instead of applying them. */
  stage<T>(edit: () => T): { readonly result: T; readonly changes: MetadataChange[] } {
    const staged = new Map<string, Account | undefined>();
    this.staged = staged;
    try {
      const result = edit();
      return { result, changes: [...staged].flatMap(([name, account]) => this.changesOf(name, account)) };
    } finally {
      this.staged = undefined;
    }
  }

  /** The names of the existing users and of the remembered deleted ones; some appear twice. */
  trackedNames(): string[] {
    return [...this.table.keys(), ...this.origins.keys()];
  }

  tracked(username: string): TrackedAccount {
    return { entries: entriesOfAccount(this.table.get(username)), origins: this.origins.get(username) ?? {} };
  }

  /** Changes an account on this replica only, which must be the slave of a Java master. */
  applyCopy(username: string, { entries, origins }: TrackedAccount, logEnd: number): void {
    const fields = Object.fromEntries(USER_FIELDS.map((name) => [name, entries.get(name)]));
    const json = entries.size === 0 ? null : { username, ...fields, policies: policiesOf(entries) };
    this.table.apply(username, json, logEnd);
    this.origins.apply(username, unlessEmpty(origins) ?? null, logEnd);
  }

  private changesOf(username: string, account: Account | undefined): MetadataChange[] {
    const changes = [this.table.change(username, account)];
    const origins = unlessEmpty(originsAfterEdit(this.tracked(username), entriesOfAccount(account)));
    if (origins !== this.origins.get(username)) changes.push(this.origins.change(username, origins));
    if (account !== undefined) return changes;
    const deleted = [...this.origins.confirmed.keys()].filter((name) => this.table.get(name) === undefined);
    const forgotten = deleted.slice(0, 1 - MAX_DELETED_USERS);
    return [...forgotten.map((name) => this.origins.change(name, undefined)), ...changes];
  }
}

const entriesOfAccount = (account: Account | undefined): AccountEntries =>
  entriesOf(account && (accountJson(account) as ListedAccount));

const unlessEmpty = (origins: Origins): Origins | undefined => (Object.keys(origins).length > 0 ? origins : undefined);

const rowsOf = (json: Json): Rows => ((json['users'] ?? []) as Json[]).map((one) => [String(one['username']), one]);
