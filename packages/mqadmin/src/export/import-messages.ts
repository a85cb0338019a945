import { createReadStream, openSync, statSync } from 'node:fs';
import { addAbortSignal, type Readable } from 'node:stream';
import { ClientError } from '@batonmq/admin';
import { textOf } from '@batonmq/host';
import { brokerWait } from '../cli/broker-wait';
import { integerOr, requiredText, text } from '../cli/flags';
import { interruptible } from '../cli/interruptible';
import { subcommand } from '../cli/subcommand';
import { counted } from '../output/counted';
import { ImportRun } from './import-run';
import { readLines } from './read-lines';
import { standardInput } from './standard-input';

const CHUNK_BYTES = 1 << 20;

export const importMessages = subcommand({
  flags: {
    topic: requiredText('-t, --topic <name>', 'the topic to send to; it must exist'),
    file: text('-f, --file <file>', 'an export, one JSON object per line (default: standard input)'),
    skip: integerOr(0, '--skip <lines>', 'begin after so many lines, to continue an import'),
    source: text('--from <topic>', "only the lines of this topic, or '*' for all (default: they must be of one topic)"),
  },
  async run(context, { topic, file, skip, source }) {
    if (skip < 0) throw new ClientError('BAD_OPTION', `--skip: expected 0 or more, found ${skip}`);
    const input = open(file);
    try {
      await brokerWait(context).forRegistration({ topic });
      const importer = await context.admin.importerFor(topic);
      const onProgress = (count: number): void => context.progress.show(() => `${count} messages imported`);
      const { imported, leftOut } = await interruptible(async (signal) => {
        const run = new ImportRun(importer, { skip, source, signal, onProgress });
        await run.run(readLines(addAbortSignal(signal, input)));
        return run;
      });

      const others = leftOut === 0 ? '' : `; left out: ${counted(leftOut, 'line')} of other topics or of system topics`;
      return {
        json: { topic, imported, leftOut },
        lines: [`${counted(imported, 'message')} imported into ${topic}${others}`],
        // Probably a mistyped --from.
        failed: imported === 0 && leftOut > 0 && skip === 0,
      };
    } finally {
      input.destroy();
    }
  },
});

function open(file: string | undefined): Readable {
  if (file === undefined && process.stdin.isTTY) {
    throw new ClientError('BAD_OPTION', 'expected an export, but found a terminal', { hint: 'name a file with -f' });
  }
  if (file === undefined || file === '-') return standardInput();
  try {
    if (statSync(file).isDirectory()) throw new Error('it is a directory');
    return createReadStream(file, { fd: openSync(file, 'r'), highWaterMark: CHUNK_BYTES });
  } catch (cause) {
    throw new ClientError('BAD_OPTION', `${file} cannot be read: ${textOf(cause)}`, { cause });
  }
}
