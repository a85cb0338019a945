import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { allEntries, commandRegistry, unsupportedCommands, nearest } from './cli/command-registry';
import { complete, completionScript } from './cli/completion';
import { ExitCode } from './cli/exit-code';
import { run, type Streams } from './cli/run';

/**
 * Runs mqadmin in this process, loading only the requested subcommand.
 * @param argv the arguments after the program name
 * @returns the exit code: 0 success, 1 failure, 2 usage error, 3 not found, 4 unreachable, 5 cancelled
 * @example const code = await main(['topicList', '-n', '127.0.0.1:9876'], { out: console.log, error: console.error });
 */
export async function main(argv: readonly string[], streams: Streams): Promise<number> {
  const [name = 'help', ...rest] = argv;
  // RocketMQ's tool ignores the case of a subcommand, and scripts rely on that.
  const isNamed = (known: string): boolean => known.toLowerCase() === name.toLowerCase();
  const entry = allEntries().find((one) => isNamed(one.name));
  if (entry !== undefined) return run(entry.name, entry.description, entry.load(), rest, streams);

  if (['help', '-h', '--help'].includes(name)) {
    if (rest[0] !== undefined) return main([rest[0], '--help'], streams);
    streams.out(helpText());
    return ExitCode.DONE;
  }
  if (['-V', '--version'].includes(name)) {
    streams.out(`${versionOf(join(__dirname, '../package.json'))}\n`);
    return ExitCode.DONE;
  }

  if (name === '__complete') return complete(rest, streams);
  if (name === 'completion') return completionScript(rest[0], streams);

  const reason = Object.entries(unsupportedCommands).find(([known]) => isNamed(known))?.[1];
  if (reason !== undefined) {
    streams.error(`mqadmin: no ${name} here: ${reason}\n`);
  } else {
    const guess = nearest(name);
    const hint = guess === undefined ? 'see mqadmin help' : `did you mean ${guess}?`;
    streams.error(`mqadmin: there is no subcommand ${name} (${hint})\n`);
  }
  return ExitCode.USAGE;
}

const versionOf = (manifest: string): string =>
  (JSON.parse(readFileSync(manifest, 'utf8')) as { version: string }).version;

function helpText(): string {
  const sections = Object.entries(commandRegistry).flatMap(([subject, entries]) => [
    '',
    subject,
    ...entries.map(({ name, description }) => `  ${name.padEnd(33)}${description}`),
  ]);
  return [
    'mqadmin <subcommand> [options]: administers a cluster, with the names and flags of RocketMQ’s mqadmin.',
    'mqadmin help <subcommand> shows its options; mqadmin completion bash|zsh|fish prints a script for your shell.',
    ...sections,
    '',
    'Exit codes: 0 the requested state holds; 1 request rejected or problem found; 2 invalid command line;',
    '3 not found; 4 server unreachable; 5 cancelled at the prompt.',
    '',
  ].join('\n');
}
