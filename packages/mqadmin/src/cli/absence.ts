import { codeOf } from '@batonmq/host';
import type { View } from '../output/view';
import { ExitCode, exitCodeOf } from './exit-code';
import type { Context } from './subcommand';

export interface ChangeView extends View {
  /** Whether it states something about every replica group, such as that none has a topic. */
  readonly isAboutAllGroups?: boolean;
}

/** The result of a deletion that found nothing to delete. It succeeds, but shows a mistyped name. */
export const absent = (line: string): ChangeView => ({
  json: { done: [], absent: line },
  lines: [line],
  isAboutAllGroups: true,
});

/** Adds such a line to the result of a deletion that servers confirm whether or not they had the thing. */
export const withAbsence = (view: View, wasAbsent: boolean, line: string): ChangeView =>
  wasAbsent && view.failed !== true ? { ...view, lines: [...view.lines, line], isAboutAllGroups: true } : view;

/** Whether a server has answered that it lacks something. Any other failure proves nothing. */
export const lacks = (has: Promise<boolean>): Promise<boolean> =>
  has.then(
    (isThere) => !isThere,
    (error: unknown) => exitCodeOf(error) === ExitCode.NOT_FOUND,
  );

/**
 * Whether all selected brokers lack something. They are asked in turn, so that a slave that hangs does not delay the
 * deletion of what its master has.
 * @param missed the selected replica groups that cannot be asked
 */
export async function allLack(
  brokers: readonly { readonly address: string }[],
  missed: readonly string[],
  has: (address: string) => Promise<boolean>,
): Promise<boolean> {
  if (missed.length > 0) return false;
  for (const { address } of brokers) if (!(await lacks(has(address)))) return false;
  return true;
}

/**
 * Reads a list from the brokers. It is empty if none is registered.
 * @param named the cluster or topic that the list is about, if any. Its absence remains an error
 */
export async function emptyWithoutBrokers<T>(
  { admin }: Context,
  named: string | undefined,
  list: Promise<T[]>,
): Promise<T[]> {
  try {
    return await list;
  } catch (error) {
    if (named !== undefined || codeOf(error) !== 'NOT_FOUND') throw error;
    // Brokers without a master have something to list, but cannot tell it.
    if (await lacks(admin.brokers.find().then(() => true))) return [];
    throw error;
  }
}
