import { closeSync, writeFileSync } from 'node:fs';
import { ClientError, type Delivery } from '@batonmq/admin';
import { formatMessageLine, messageJson } from '@batonmq/admin/internals';
import { text, type ValuesOf } from '../cli/flags';
import { interruptible } from '../cli/interruptible';
import { withAdvice } from '../cli/with-advice';
import type { Context } from '../cli/subcommand';
import { writeAll } from '../output/chunked-writer';
import { counted } from '../output/counted';
import { streamed, type StreamedView, type View } from '../output/view';
import { checkIsUnused, openOutputFile, overwriteFlag } from './output-file';

export const outputFlags = {
  file: text('-f, --file <file>', 'output file, one JSON object per line (default: standard output)'),
  overwrite: overwriteFlag,
};

/** Writes messages in the format that `importMessages` reads. @param total how many there are at most, if known */
export async function writeMessages(
  { progress, isTerminal }: Context,
  messages: AsyncIterable<Delivery>,
  { file, overwrite }: ValuesOf<typeof outputFlags>,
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
  async function* printed(): AsyncGenerator<Delivery> {
    try {
      yield* messages;
    } catch (error) {
      throw count === 0 ? error : withAdvice(error, `the output is incomplete, with ${counted(count, 'message')}`);
    }
  }
  if (isPrinted) {
    return streamed(printed(), counting(messageJson), (message) => ({ prefix: '', body: lineOf(message) }));
  }

  checkIsUnused(file, overwrite);
  async function* lines(signal: AbortSignal): AsyncGenerator<string> {
    for await (const message of messages) {
      if (signal.aborted) throw new ClientError('ABORTED', 'interrupted');
      yield `${lineOf(message)}\n`;
    }
  }
  // Opened late, so that a command that fails before its first message leaves an earlier export as it is.
  let descriptor: number | undefined;
  const out = (chunk: string): void => {
    descriptor ??= openOutputFile(file, 'w');
    writeFileSync(descriptor, chunk);
  };
  try {
    await interruptible((signal) => writeAll(lines(signal), { out }));
    if (count === 0) out('');
  } catch (error) {
    throw descriptor === undefined ? error : withAdvice(error, `${file} is incomplete`);
  } finally {
    if (descriptor !== undefined) closeSync(descriptor);
  }
  return { json: { file, count }, lines: [`${counted(count, 'message')} written to ${file}`] };
}
