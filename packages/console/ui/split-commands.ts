/** A command that a sentence mentions. A word after a flag is its value only if another flag or the end follows. */
const MENTIONED = /mqadmin \w+(?: --?[a-z]\w*(?: [\w<%][!-~]*(?= -|$))?)*/i;

const escaped = (text: string): string => text.replace(/[$()*+.?[\\\]^{|}]/g, '\\$&');

/**
 * Splits a remedy into its `mqadmin` commands and the text between them.
 * @param known the complete commands in it, whose quoted arguments no pattern could tell from the sentence
 */
export function splitCommands(text: string, known: readonly string[]): { text: string; isCommand: boolean }[] {
  const longestFirst = [...known].sort((a, b) => b.length - a.length).map(escaped);
  const commands = new RegExp(`(${[...longestFirst, MENTIONED.source].join('|')})`, 'i');
  return text
    .split(commands)
    .map((part, at) => ({ text: part, isCommand: at % 2 === 1 }))
    .filter((part) => part.text !== '');
}
