import { eventually } from './deadline';
import { TestProcess } from './test-process';

/** `mqconsole` on a free port. */
export interface ConsoleProcess {
  readonly url: string;
  /** Its standard error so far. */
  log(): string;
  signal(signal: 'SIGSTOP' | 'SIGCONT'): void;
  stop(): Promise<void>;
}

/** @throws Error with its standard error if it exits before it listens */
export async function startMqconsole(nameServers: string, ...flags: string[]): Promise<ConsoleProcess> {
  const program = TestProcess.ours('console', ['-n', nameServers, '--port', '0', ...flags]);
  await eventually(30_000, 'mqconsole listens', () => program.stdout.includes('\n') || !program.running);
  if (!program.running) throw new Error(`mqconsole exited with ${await program.closed}: ${program.stderr}`);
  return {
    url: /https?:\S+/.exec(program.stdout)?.[0] ?? '',
    log: () => program.stderr,
    signal: (signal) => program.signal(signal),
    stop: async () => void (await program.kill('SIGTERM')),
  };
}
