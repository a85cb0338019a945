import { closeSync, openSync, writeFileSync } from 'node:fs';
import { ClientError, type Delivery } from '@batonmq/admin';
import { formatMessageLine, messageJson } from '@batonmq/admin/internals';
import { textOf } from '@batonmq/host';
import { text } from '../cli/flags';
import { withAdvice } from '../cli/with-advice';
import type { Context } from '../cli/subcommand';
import { writeAll } from '../output/chunked-writer';
import { counted } from '../output/counted';
import { streamed, type StreamedView, type View } from '../output/view';

export const fileFlag = text('-f, --file <file>', 'output file, one JSON object per line (default: standard output)');

/** Writes messages in the format that `importMessages` reads. @param total how many there are at most, if known */
export async function writeMessages(
  { progress, isTerminal }: Context,
  messages: AsyncIterable<Delivery>,
  file: string | undefined,
  total?: number,
): Promise<View | StreamedView> {
  const isPrinted = file === undefined || file === '-';
  let count = 0;
  const progressText = (): string => `${count}${total === undefined ? '' : ` of ${total}`} messages exported`;
  const counting =
    <T>(convert: (message: Delivery) => T) =>
    (message: Delivery): T => {
      count++;
      // It would be mixed with the messages.
      if (!isPrinted || !isTerminal) progress.show(progressText);
      return convert(message);
    };
  const lineOf = counting(formatMessageLine);
  if (isPrinted) return streamed(messages, counting(messageJson), (message) => ({ prefix: '', body: lineOf(message) }));

  async function* lines(): AsyncGenerator<string> {
    for await (const message of messages) yield `${lineOf(message)}\n`;
  }
  // Opened late, so that a command that fails before its first message leaves an earlier export as it is.
  let descriptor: number | undefined;
  const out = (chunk: string): void => {
    descriptor ??= open(file);
    writeFileSync(descriptor, chunk);
  };
  try {
    await writeAll(lines(), { out });
    if (count === 0) out('');
  } catch (error) {
    throw descriptor === undefined ? error : withAdvice(error, `${file} is incomplete`);
  } finally {
    if (descriptor !== undefined) closeSync(descriptor);
  }
  return { json: { file, count }, lines: [`${counted(count, 'message')} written to ${file}`] };
}

function open(file: string): number {
  try {
    return openSync(file, 'w');
  } catch (cause) {
    throw new ClientError('BAD_OPTION', `${file} cannot be written: ${textOf(cause)}`, { cause });
  }
}
