import { fullWidthHint, invalidTextError, isValidText } from '@batonmq/config';
import { textOf } from '@batonmq/host';
import { LineCounter, parseDocument, visit } from 'yaml';
import { AuthError } from './errors';

export type YamlMap = Readonly<Record<string, unknown>>;

/**
 * Parses an ACL 1.0 file or `tools.yml`. All scalars are strings, because a secret may consist of digits. No error
 * quotes the file, as the parser's own messages do.
 * @returns an empty map if the file has only comments
 * @throws AuthError BAD_ACL_FILE
 */
export function readYamlMap(saved: string, path: string): YamlMap {
  const text = saved.replace(/\r\n?/g, '\n');
  const lineCounter = new LineCounter();
  const document = parseDocument(text, { schema: 'failsafe', lineCounter });
  const lineAt = (offset = 0): number => lineCounter.linePos(offset).line;
  const malformed = (problem: string, offset = 0): AuthError => {
    const line = text.split('\n')[lineAt(offset) - 1] ?? '';
    const hint = /[^\S ]/.test(line) ? 'replace its tabs and Unicode spaces with plain spaces' : fullWidthHint(line);
    return new AuthError('BAD_ACL_FILE', `${path} is ${problem}, line ${lineAt(offset)}`, { hint });
  };

  const [error] = document.errors;
  if (error !== undefined) throw malformed('not YAML', error.pos[0]);
  visit(document, {
    Scalar(_, { value, range }) {
      if (isValidText(String(value))) return;
      throw new AuthError('BAD_ACL_FILE', textOf(invalidTextError(path, lineAt(range?.[0]))));
    },
  });

  let content: unknown;
  try {
    content = document.toJS();
  } catch {
    throw malformed('not YAML: it has an unknown alias');
  }
  if (content === null || content === '') return {};
  if (typeof content === 'object' && !Array.isArray(content)) return content as YamlMap;
  throw malformed('not a YAML map', document.contents?.range[0]);
}
