import { stripVTControlCharacters } from 'node:util';

/** Sums the summary lines of Jest (`Tests: 1 failed, 12 passed`) and of Node's test runner (`# pass 12`). */
export function countTests(output) {
  const text = stripVTControlCharacters(output);
  const sum = (word) =>
    [...text.matchAll(new RegExp(`^\\s*Tests:.*?(\\d+) ${word}|^[#ℹ] ${word} (\\d+)$`, 'gm'))].reduce(
      (total, [, jest, node]) => total + Number(jest ?? node),
      0,
    );
  return { passed: sum('pass'), failed: sum('fail'), skipped: sum('skipped') };
}
