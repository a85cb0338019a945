import { logDirectories, type ResolvedOptions } from '../options';
import type { Verdict } from './clean-policy';

/** The oldest log files, which the cleaner would delete if nothing in them were needed. */
export interface DueLog {
  /** The end of those that it wants to delete in this pass, and the end of all. */
  readonly wantedOffset: number;
  readonly dueOffset: number;
  /** For the first. With `keep`, no file is due, but the disk is short of space. */
  readonly verdict: Verdict;
}

export interface KeptLog {
  /** The files below this offset may go. */
  readonly below: number;
  /** Some readers may lose messages with them, as the verdict allows. */
  readonly mayLose: boolean;
  /** Space was freed beside the log. */
  readonly hasFreed: boolean;
}

export const NOTHING_KEPT: KeptLog = { below: 0, mayLose: false, hasFreed: false };

/** Saves the needed records of log files beside the log, in kept files (docs/decisions/0049). No method fails. */
export interface LogSaver {
  /** Whether it saves further records. */
  readonly isOn: boolean;
  /** Whether some records outlive every verdict, so that no file may go without `save`. */
  readonly hasReserved: boolean;
  readonly hasFiles: boolean;
  /** Whether the store has all that its replica group keeps, wherever its log begins. */
  readonly hasAll: boolean;
  save(due: DueLog): Promise<KeptLog>;
}

/** Kept files take the space that the log frees, so they are on its volume. */
export function keptDirectoryOf(options: Pick<ResolvedOptions, 'storePathRootDir' | 'storePathCommitLog'>): string {
  const [log] = logDirectories(options.storePathCommitLog);
  const [usual] = logDirectories(`${options.storePathRootDir.replace(/\/$/, '')}/commitlog`);
  return `${log === usual ? options.storePathRootDir : log}/kept`;
}

/** The requests of one cleaning pass to a `LogSaver`. */
export class SavingPass {
  kept = NOTHING_KEPT;
  hasFreed = false;
  /** Where the log began at the last request. */
  private askedAt: number | undefined;

  constructor(private readonly saver: LogSaver | undefined) {}

  get hasAsked(): boolean {
    return this.askedAt !== undefined;
  }

  /** Asks once for each oldest file. @returns whether it has asked, so that the file must be judged again */
  async ask(logStart: number, due: DueLog): Promise<boolean> {
    const { saver } = this;
    if (saver === undefined || !(saver.isOn || saver.hasFiles) || this.askedAt === logStart) return false;
    this.askedAt = logStart;
    this.kept = await saver.save(due);
    this.hasFreed ||= this.kept.hasFreed;
    return true;
  }
}
