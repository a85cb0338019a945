import { SqlError } from './errors';
import type { Expression } from './syntax/expression';

const MAX_SCANS = 64;
/** At worst, the time of a search grows with the length of the search string. */
const CHARS_PER_SCAN = 32;

/** How often an expression may scan the properties of one message. @throws SqlError TOO_LARGE */
export function scansOf(root: Expression, text: string): number {
  const names = new Set<string>();
  let searches = 0;
  const nodes = [root];
  for (const node of nodes) {
    if (node.kind === 'property') names.add(node.name);
    if (node.kind === 'search' && node.operator === 'contains') {
      searches += Math.ceil(node.search.length / CHARS_PER_SCAN);
    }
    if (names.size + searches > MAX_SCANS) {
      const what = `at most ${MAX_SCANS} property names and CONTAINS terms (one per ${CHARS_PER_SCAN} characters)`;
      throw new SqlError('TOO_LARGE', what, text, node.at);
    }
    if ('parts' in node) for (const part of node.parts) nodes.push(part);
    if ('of' in node) nodes.push(node.of);
    if (node.kind === 'compare') nodes.push(node.left, node.right);
    if (node.kind === 'between') nodes.push(node.low, node.high);
  }
  return names.size + searches;
}
