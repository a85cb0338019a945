import { Directory, type Account } from '@batonmq/auth';
import { accountJson, readAccount } from '@batonmq/auth/internals';
import { RequestCode } from '@batonmq/remoting';
import type { BrokerCore } from '../../core/core';
import { SealedFile } from '../../core/metadata/sealed-file';
import type { Json, MetadataChange, MetadataTable, Rows } from '../../core/metadata/metadata-table';
import { usersPath } from './users-file';

/** The replicated users and their policies. They have their own file, because the journal is not secret. */
export class UserTable {
  /** Shows the confirmed users. Change it only inside {@link stage}. */
  readonly directory: Directory;
  private readonly table: MetadataTable<Account>;
  private staged: Map<string, Account | undefined> | undefined;

  constructor({ host, config, metadata }: Pick<BrokerCore, 'host' | 'config' | 'metadata'>) {
    const file = new SealedFile(host, usersPath(config), { secret: true });
    metadata.saveAfter(file);
    const table = metadata.table({
      name: 'users',
      parse: readAccount,
      toJson: accountJson,
      load: () => rowsOf(file.read() ?? {}),
      save: () => file.update(this.directory.toJson()),
      poll: { code: RequestCode.AUTH_GET_TABLE, rows: rowsOf },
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

  onChange(listener: () => void): void {
    this.table.onChange(listener);
  }

  /** Runs `edit` against the users as of the end of the log, and returns its changes instead of applying them. */
  stage<T>(edit: () => T): { readonly result: T; readonly changes: MetadataChange[] } {
    const staged = new Map<string, Account | undefined>();
    this.staged = staged;
    try {
      const result = edit();
      return { result, changes: [...staged].map(([name, account]) => this.table.change(name, account)) };
    } finally {
      this.staged = undefined;
    }
  }
}

const rowsOf = (json: Json): Rows => ((json['users'] ?? []) as Json[]).map((one) => [String(one['username']), one]);
