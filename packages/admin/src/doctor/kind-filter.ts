import { ClientError } from '@batonmq/cluster-client';
import type { Finding } from './finding';
import { FINDING_KINDS } from './finding-kinds';
import { GAP_KINDS } from './kinds/gap-kinds';

/**
 * Recognizes the findings of these kinds. A stall that has been joined to its cause is still a stall.
 * @throws ClientError BAD_OPTION for a name that no warning or problem has, because a script would never notice it
 */
export function hasKindAmong(kinds: readonly string[]): (one: Finding) => boolean {
  const unknown = kinds.find((kind) => !Object.hasOwn(FINDING_KINDS, kind) || Object.hasOwn(GAP_KINDS, kind));
  if (unknown !== undefined) {
    throw new ClientError('BAD_OPTION', `expected a kind of warning, found "${unknown}"`, {
      hint: 'each warning shows its kind, such as no-consumers, group-stuck or dead-letters',
    });
  }
  return (one) => [one, ...one.symptoms].some(({ kind }) => kinds.includes(kind));
}
