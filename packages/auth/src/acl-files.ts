import { readTextFile } from '@batonmq/config';
import { errorFields, type Cancel, type Files, type Logger, type Timers } from '@batonmq/host';
import type { Account, Accounts } from './directory';
import type { TrustedAddresses } from './access-interceptor';
import { AuthError } from './errors';
import { PlainAcl } from './plain-acl';

const PERIOD_MS = 1000;
/** An invalid file is read and reported again after this many checks, so that `doctor` sees a recurring error. */
const RETRY_CHECKS = 30;

function pathsIn(files: Files, directory: string): string[] {
  const names = files.list(`${directory}/acl`).filter((name) => /\.ya?ml$/.test(name));
  return [...names.map((name) => `${directory}/acl/${name}`), `${directory}/plain_acl.yml`];
}

/** The directory of the ACL 1.0 files. @throws AuthError BAD_SETTING if `rocketmqHome` is not set */
export function aclDirectory(rocketmqHome: string | undefined): string {
  if (rocketmqHome !== undefined) return `${rocketmqHome}/conf`;
  throw new AuthError('BAD_SETTING', 'aclEnable is set, but the location of conf/plain_acl.yml is unknown', {
    hint: 'set rocketmqHome, or ROCKETMQ_HOME in the environment',
  });
}

/** Whether RocketMQ's `conf` directory has any of the ACL 1.0 files. */
export function hasAclFiles(files: Files, directory: string): boolean {
  return pathsIn(files, directory).some((path) => files.stat(path) !== undefined);
}

/**
 * Reads the ACL 1.0 files `acl/*.yml` and `plain_acl.yml`. Missing files count as empty.
 * @param directory RocketMQ's `conf` directory
 * @throws AuthError BAD_ACL_FILE; ConfigError CONFIG_UNREADABLE
 */
export function readAclFiles(files: Files, directory: string): PlainAcl {
  const paths = pathsIn(files, directory);
  const texts = paths.map((path) => readTextFile(files, path) ?? '');
  return PlainAcl.read(texts, paths);
}

/**
 * Watches the ACL 1.0 files (`conf/plain_acl.yml`, `conf/acl/*.yml`) and reloads them within a second of a change. An
 * invalid file fails `start`; after that it is logged and the previous accounts stay in effect.
 */
export class AclFiles implements Accounts, TrustedAddresses {
  private acl: PlainAcl = PlainAcl.read([]);
  private seen = '';
  private cancel: Cancel = () => {};

  constructor(
    private readonly host: { readonly files: Files; readonly timers: Timers; readonly log: Logger },
    /** RocketMQ's `conf` directory. */
    private readonly directory: string,
  ) {}

  /** The account from the ACL files last loaded; undefined for an unknown user. */
  account(username: string): Account | undefined {
    return this.acl.account(username);
  }

  /** Whether `remote` (`ip:port`) is on the global whitelist or on that of the user. */
  trusts(username: string | undefined, remote: string): boolean {
    return this.acl.trusts(username, remote);
  }

  /** @throws AuthError BAD_ACL_FILE */
  start(): void {
    this.read();
    if (!hasAclFiles(this.host.files, this.directory)) {
      this.host.log.warn(
        { directory: this.directory },
        'aclEnable is set, but plain_acl.yml and acl/*.yml are missing',
      );
    }
    let checksUntilRetry = Infinity;
    this.cancel = this.host.timers.every(PERIOD_MS, () => {
      checksUntilRetry--;
      if (checksUntilRetry === 0) this.seen = '';
      try {
        if (!this.read()) return;
        checksUntilRetry = Infinity;
        this.host.log.info({ accounts: this.acl.size }, 'reloaded accounts from plain_acl.yml');
      } catch (error) {
        checksUntilRetry = RETRY_CHECKS;
        this.host.log.error({ ...errorFields(error) }, 'failed to reload plain_acl.yml; keeping the previous accounts');
      }
    });
  }

  /** Stops checking the files for changes. */
  stop(): void {
    this.cancel();
  }

  /** @returns whether the files changed */
  private read(): boolean {
    const { files } = this.host;
    const paths = pathsIn(files, this.directory);
    const stamp = paths.map((path) => {
      const stat = files.stat(path);
      return stat === undefined ? '' : `${path} ${stat.bytes} ${stat.modifiedMs}`;
    });
    if (stamp.join('\n') === this.seen) return false;
    // Updated before parsing, so that an invalid file is not reported every second.
    this.seen = stamp.join('\n');
    this.acl = readAclFiles(files, this.directory);
    for (const reason of this.acl.warnings) this.host.log.warn({ reason }, 'a part of an ACL file has no effect');
    return true;
  }
}
