import { Fullness } from './fullness';

const DEFAULT_RESERVED_HOURS = 72;

/** After how many hours a file expires. */
export const reservedHoursOf = (options: { readonly fileReservedTime?: number | undefined }): number =>
  options.fileReservedTime ?? DEFAULT_RESERVED_HOURS;

/** Which unexpired files a filling disk deletes. */
export type CleaningMode = 'never' | 'unowed' | 'forced';

export function cleaningModeOf(options: { readonly cleanFileForciblyEnable?: boolean | undefined }): CleaningMode {
  if (options.cleanFileForciblyEnable === undefined) return 'unowed';
  return options.cleanFileForciblyEnable ? 'forced' : 'never';
}

/**
 * A file is `expired` by a `fileReservedTime` that is set, and only `old` by the default. An old file is `savable` if
 * its needed records can go to kept files.
 */
export type FileAge = 'young' | 'old' | 'savable' | 'expired';

/**
 * What happens to the oldest log file. Retention holds apply in addition.
 * - `if-unneeded`: it is deleted unless any reader needs a message in it
 * - `if-unowed`: likewise, but a reader that is not owed its messages, such as an absent one, loses them
 * - `for-space`: it is deleted, and its readers' losses are reported
 */
export type Verdict = 'keep' | 'if-unneeded' | 'if-unowed' | 'for-space' | 'delete';

/** The first row that applies decides. Without one, the file is kept. */
const RULES: readonly (readonly [FileAge, CleaningMode | 'any', atLeast: Fullness, Verdict])[] = [
  ['expired', 'any', Fullness.ROOMY, 'delete'],
  ['old', 'forced', Fullness.SHORT, 'for-space'],
  ['old', 'any', Fullness.NEEDED, 'for-space'],
  ['old', 'any', Fullness.ROOMY, 'if-unneeded'],
  ['savable', 'forced', Fullness.SHORT, 'for-space'],
  ['savable', 'any', Fullness.NEARLY_FULL, 'for-space'],
  ['savable', 'any', Fullness.ROOMY, 'if-unneeded'],
  ['young', 'forced', Fullness.SHORT, 'delete'],
  ['young', 'unowed', Fullness.NEARLY_FULL, 'if-unowed'],
  ['young', 'unowed', Fullness.SHORT, 'if-unneeded'],
];

export function verdictOf(age: FileAge, mode: CleaningMode, fullness: Fullness): Verdict {
  const rule = RULES.find((row) => row[0] === age && [mode, 'any'].includes(row[1]) && fullness >= row[2]);
  return rule?.[3] ?? 'keep';
}

/** Whether `deleteWhen` (for example `04;16`) lists this local hour. */
export function isDeleteHour(deleteWhen: string, hour: number): boolean {
  return deleteWhen.split(';').some((each) => each.trim() !== '' && Number(each) === hour);
}
