import { mkdirSync } from 'node:fs';
import { javaProgram } from '../../../harness/client-programs';
import type { LineProgram } from '../../../harness/line-program';

const START_LIMIT_MS = 60_000;
const COMMAND_LIMIT_MS = 90_000;

/** RocketMQ's own mqadmin in one JVM for many commands. */
export class AdminShell {
  private constructor(private readonly program: LineProgram) {}

  static async in(directory: string): Promise<AdminShell> {
    mkdirSync(directory, { recursive: true });
    const start = await javaProgram('server-5.4.0', directory);
    const program = start('AdminShell', {});
    await program.first('ready', START_LIMIT_MS);
    return new AdminShell(program);
  }

  /** Returns all output, including errors; the tool has no meaningful exit code. */
  async run(words: readonly string[]): Promise<string> {
    const { text } = await this.program.invoke(words.join('\t'), 'printed', COMMAND_LIMIT_MS);
    return String(text);
  }

  stop(): Promise<void> {
    return this.program.stop();
  }
}
