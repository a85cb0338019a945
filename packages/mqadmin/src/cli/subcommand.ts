import type { Admin } from '@batonmq/admin';
import type { ProgressLine } from '../output/progress-line';
import type { StreamedView, View } from '../output/view';
import type { Access } from '@batonmq/admin-node';
import type { Flags, ValuesOf } from './flags';

/** The environment passed to a subcommand. */
export interface Context {
  readonly admin: Admin;
  /** `host:port;host:port` */
  readonly nameServers: string;
  /** Credentials and TLS options for additional clients. */
  readonly access: Access;
  /** Whether standard output is a terminal. */
  readonly isTerminal: boolean;
  /** For a command that shows its plan itself, instead of calling `confirmAction`. */
  readonly isDryRun: boolean;
  /** On standard error, if that is a terminal. It is cleared before any other text. */
  readonly progress: ProgressLine;
  /**
   * Await this before a destructive action. Prompts on a terminal; with --dry-run the command ends here.
   * @param what the planned actions: `delete the topic orders from 10.0.0.1:10911`
   */
  confirmAction(...what: readonly string[]): Promise<void>;
  /** Prints a note to standard error. */
  printNote(line: string): void;
}

/**
 * A subcommand. Three option names are special: `controllerAddress` and `onlyCluster` configure the Admin, and
 * `interval` repeats the command.
 */
export interface Subcommand<F extends Flags = Flags> {
  readonly flags: F;
  /** Makes irreversible changes. Adds --dry-run and --yes. */
  readonly destructive?: boolean;
  /** Only some of its uses are destructive. Adds the same options. */
  readonly mayBeDestructive?: boolean;
  run(context: Context, options: ValuesOf<F>): Promise<View | StreamedView>;
}

export const subcommand = <F extends Flags>(command: Subcommand<F>): Subcommand<F> => command;
