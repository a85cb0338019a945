const TOKENS = /"(?:[^"\\]|\\.)*"|\{\s*\}|\[\s*\]|[{}[\],:]|\s+/g;
/** Indentation grows with the square of the depth. */
const MAX_INDENT = 20;

/**
 * Indents a JSON object or array; undefined for any other text. Changes only white space: parsing and printing it would
 * round large integers, such as order ids.
 */
export function indentJson(text: string): string | undefined {
  try {
    if (!(JSON.parse(text) instanceof Object)) return undefined;
  } catch {
    return undefined;
  }
  let depth = 0;
  const newLine = (change: number): string => {
    depth += change;
    return `\n${'  '.repeat(Math.min(MAX_INDENT, depth))}`;
  };
  return text.replace(TOKENS, (token) => {
    if (token === '{' || token === '[') return token + newLine(1);
    if (token === '}' || token === ']') return newLine(-1) + token;
    if (token === ',') return token + newLine(0);
    return token === ':' ? ': ' : token.trim();
  });
}
