import { MAX_LETTERS_PER_REQUEST } from '@batonmq/protocol';
import type { DeadLetter } from './selection';

/** Consecutive letters of a queue. Once both lists are done, the offset of the handled letters may move to `next`. */
export interface Step {
  readonly selected: DeadLetter[];
  /** They are appended to the queue again. */
  readonly passed: DeadLetter[];
  next: number;
}

/** With the number of letters, this bounds the memory, and what an interruption repeats. */
const STEP_BYTES = 8 << 20;

/**
 * Divides the waiting letters of a queue into steps. Selected letters at its head need no copies, and no disk space, so
 * they get steps of their own. Once a letter is passed over, so are all later ones that are not selected, which keeps
 * the order of those that remain.
 * @param selectedCount how many of the letters that `isSelected` accepts are taken, from the first; it must not be more
 *   than there are, unless it accepts all
 */
export async function* planSteps(
  letters: AsyncIterable<DeadLetter> | Iterable<DeadLetter>,
  isSelected: (letter: DeadLetter) => boolean,
  selectedCount: number,
): AsyncGenerator<Step> {
  let step: Step = { selected: [], passed: [], next: 0 };
  let bytes = 0;
  let left = selectedCount;
  let hasPassed = false;
  for await (const letter of letters) {
    if (left === 0 && !hasPassed) break;
    const isTaken = left > 0 && isSelected(letter);
    const count = step.selected.length + step.passed.length;
    if (count === MAX_LETTERS_PER_REQUEST || bytes >= STEP_BYTES || (count > 0 && !isTaken && !hasPassed)) {
      yield step;
      step = { selected: [], passed: [], next: 0 };
      bytes = 0;
    }

    (isTaken ? step.selected : step.passed).push(letter);
    step.next = letter.queueOffset + 1;
    bytes += letter.body.length;
    if (isTaken) left--;
    else hasPassed = true;
  }
  if (step.selected.length + step.passed.length > 0) yield step;
}

/** The part of a step that precedes one of its letters. */
export function stepBefore({ selected, passed }: Step, { queueOffset: next }: DeadLetter): Step {
  const isEarlier = ({ queueOffset }: DeadLetter): boolean => queueOffset < next;
  return { selected: selected.filter(isEarlier), passed: passed.filter(isEarlier), next };
}
