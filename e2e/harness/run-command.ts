import { TIMEOUT_FACTOR } from './deadline';
import { TestProcess } from './test-process';

export interface CommandOptions {
  readonly limitMs: number;
  readonly cwd?: string;
  readonly env?: NodeJS.ProcessEnv;
}

export interface CommandResult {
  readonly code: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

/** Runs a command, killing it after `limitMs` times the timeout factor. Rejects only if it cannot be spawned. */
export async function runCommand(
  command: string,
  args: readonly string[],
  options: CommandOptions,
): Promise<CommandResult> {
  const program = new TestProcess([command, ...args], options);
  const timer = setTimeout(() => program.signal('SIGKILL'), options.limitMs * TIMEOUT_FACTOR);
  const code = await program.closed;
  clearTimeout(timer);
  if (program.startError !== undefined) throw program.startError;
  return { code, stdout: program.stdout, stderr: program.stderr };
}

/** Like runCommand, but throws with the command's output on a non-zero exit code. */
export async function mustRun(command: string, args: readonly string[], options: CommandOptions): Promise<string> {
  const result = await runCommand(command, args, options);
  if (result.code === 0) return result.stdout;
  const said = `${result.stdout}\n${result.stderr}`.trim().slice(-2000);
  throw new Error(`${command} ${args[0] ?? ''} ended with ${result.code ?? 'a signal'}:\n${said}`);
}
