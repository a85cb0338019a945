import { decodeText } from './decode-text';
import { formatProperties, parseLines, parseProperties } from './properties';
import { LINE_END } from './read-text';

const AFTER_EACH_LINE = /(?<=\n|\r(?!\n))/;
const UTF8_MARK = /^\xef\xbb\xbf/;

/**
 * Updates keys in a properties file, and leaves the bytes of all other lines as they are, whatever their encoding. Of
 * the lines of a repeated key, the first remains.
 * @returns undefined if the result would not be read as intended, as in UTF-16 or with a malformed escape
 */
export function replaceProperties(bytes: Buffer, changes: ReadonlyMap<string, string>): Buffer | undefined {
  try {
    const edited = edit(bytes, changes);
    const intended = formatProperties(new Map([...parseProperties(decodeText(bytes)), ...changes]));
    return formatProperties(parseProperties(decodeText(edited))) === intended ? edited : undefined;
  } catch {
    return undefined;
  }
}

function edit(bytes: Buffer, changes: ReadonlyMap<string, string>): Buffer {
  // One character for each byte. What is inserted is ASCII.
  const raw = bytes.toString('latin1');
  const mark = UTF8_MARK.exec(raw)?.[0] ?? '';
  const lines = raw.slice(mark.length).split(AFTER_EACH_LINE);
  const lineOf = (key: string): string => formatProperties([[key, changes.get(key)]]).slice(0, -1);

  const left = new Set(changes.keys());
  for (const { key, line, lastLine } of parseLines(decodeText(bytes), 'the file').entries) {
    if (!changes.has(key)) continue;
    const end = LINE_END.exec(lines[Math.min(lastLine, lines.length) - 1] ?? '')?.[0] ?? '';
    lines.fill('', line - 1, lastLine);
    if (left.delete(key)) lines[line - 1] = lineOf(key) + end;
  }

  const end = LINE_END.exec(raw)?.[0] ?? '\n';
  const kept = lines.join('');
  const added = [...left].map((key) => lineOf(key) + end).join('');
  return Buffer.from(mark + kept + (added && gapAfter(kept, end)) + added, 'latin1');
}

/** Ends the last line. After a backslash, that takes an empty line. */
function gapAfter(text: string, end: string): string {
  const isEnded = text === '' || /[\r\n]$/.test(text);
  return (isEnded ? '' : end) + (/\\(\r\n|\n|\r)?$/.test(text) ? end : '');
}
