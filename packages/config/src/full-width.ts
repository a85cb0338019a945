/** The separators that a Chinese or Japanese input method types, with their names and ASCII forms. */
const SEPARATORS: Readonly<Record<string, readonly [name: string, ascii: string]>> = {
  '＝': ['equals sign', '='],
  '：': ['colon', ':'],
  '；': ['semicolon', ';'],
  '，': ['comma', ','],
  '、': ['comma', ','],
  '。': ['full stop', '.'],
  '．': ['full stop', '.'],
};

/** Matches any of them. */
export const FULL_WIDTH_SEPARATOR = new RegExp(`[${Object.keys(SEPARATORS).join('')}]`);

/**
 * Names the first full-width separator in `text`, because it looks almost like the right one.
 * @example fullWidthHint('a；b'); // 'replace the full-width semicolon "；" with ";"'
 */
export function fullWidthHint(text: string): string | undefined {
  const found = FULL_WIDTH_SEPARATOR.exec(text)?.[0] ?? '';
  const [name, ascii] = SEPARATORS[found] ?? [];
  return name && `replace the full-width ${name} "${found}" with "${ascii}"`;
}
