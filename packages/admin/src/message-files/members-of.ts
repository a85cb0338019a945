import { ClientError } from '@batonmq/cluster-client';
import { endOfString } from '@batonmq/remoting/internals';

/**
 * The source text of each member of a JSON object. `JSON.parse` rounds numbers, and keeps the last of two members.
 * @param text valid JSON
 * @throws ClientError INVALID_PAYLOAD for a repeated name
 */
export function membersOf(text: string): Map<string, string> {
  const members = new Map<string, string>();
  let name: string | undefined;
  let from = 0;
  for (let at = 0, depth = 0; at < text.length; at++) {
    const char = text[at];
    if (char === '"') {
      at = endOfString(text, at);
    } else if (char === '{' || char === '[') {
      depth++;
      if (depth === 1) from = at + 1;
    } else if (depth > 1) {
      if (char === '}' || char === ']') depth--;
    } else if (char === ':') {
      name = JSON.parse(text.slice(from, at)) as string;
      from = at + 1;
    } else if (name !== undefined && (char === ',' || char === '}')) {
      if (members.has(name)) {
        throw new ClientError(
          'INVALID_PAYLOAD',
          `expected ${JSON.stringify(name.slice(0, 80))} once, found it repeated`,
        );
      }
      members.set(name, text.slice(from, at).trim());
      from = at + 1;
    }
  }
  return members;
}
