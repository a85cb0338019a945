/** Parses `name:value,name:value`. Like RocketMQ, skips malformed pairs. @source metrics.md 1 */
export function readPairs(text: string): [name: string, value: string][] {
  const pairs = text.split(',').map((pair) => pair.split(':').map((part) => part.trim()));
  return pairs.filter((pair): pair is [string, string] => pair.length === 2 && pair[0] !== '');
}
