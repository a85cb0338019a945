import { Command, CommanderError, Option } from 'commander';
import { ClientError, Admin } from '@batonmq/admin';
import { codeOf, textOf } from '@batonmq/host';
import { printable } from '../output/printable';
import { ProgressLine } from '../output/progress-line';
import { printView } from '../output/print-view';
import { accessOf, environmentOf, type Access, type AccessFlags } from '@batonmq/admin-node';
import { allEntries } from './command-registry';
import { confirm } from './confirmation';
import { ExitCode, exitCodeOf } from './exit-code';
import type { Flag, Flags } from './flags';
import { isRepeatable } from './queries';
import type { Context, Subcommand } from './subcommand';
import { explainUnrouted } from './unrouted-topic';

/** Receives standard output and standard error. The text includes its newlines. */
export interface Streams {
  out(text: string): void;
  error(text: string): void;
  /** Resolves when `out` has room for more text. Long output waits for it. Default: it always has. */
  drained?(): Promise<void>;
  /** Whether `out` is a terminal. Control characters in message bodies are escaped only then. Default: false. */
  readonly isTerminal?: boolean;
  /** Whether `error` is a terminal. Progress is shown only then. Default: false. */
  readonly isErrorTerminal?: boolean;
}

interface CommonOptions extends AccessFlags {
  readonly namesrvAddr?: string;
  readonly json?: boolean;
  readonly watch?: string | true;
  readonly yes?: boolean;
  readonly dryRun?: boolean;
}
import { TWO_LETTERS } from './two-letter-options';

const CLEAR = '\u001b[H\u001b[2J\u001b[3J';
const DEFAULT_WATCH_S = 2;

/** Runs one subcommand. @returns the exit code */
export async function run(
  name: string,
  description: string,
  command: Subcommand,
  argv: readonly string[],
  streams: Streams,
): Promise<number> {
  const program = parserOf(name, description, command, streams);
  try {
    const words = argv.map((word) => TWO_LETTERS[word] ?? word);
    program.parse(words, { from: 'user' });
    if (!takesArguments(command)) checkStrayWords(program, words, command, streams);
  } catch (error) {
    return error instanceof CommanderError && error.exitCode === 0 ? ExitCode.DONE : ExitCode.USAGE;
  }
  const common = program.opts<CommonOptions>();
  try {
    const options = valuesOf(command.flags, program.opts<Record<string, string | true | undefined>>(), program.args);
    checkWatch(name, options, common);
    return await repeat(command, options, common, streams);
  } catch (error) {
    const isDryRun = codeOf(error) === 'DRY_RUN';
    // The text of a dry run has several lines, which `confirmAction` has made printable.
    if (isDryRun) streams.out(`${textOf(error)}\n`);
    else streams.error(`mqadmin: ${printable(textOf(error))}\n`);
    return isDryRun ? ExitCode.DONE : exitCodeOf(error);
  }
}

/** @throws ClientError BAD_OPTION */
function checkWatch(name: string, options: Record<string, unknown>, { watch }: CommonOptions): void {
  if (watch === undefined) return;
  if (watch !== true && !(Number(watch) >= 0)) {
    throw new ClientError('BAD_OPTION', `--watch: expected seconds, found ${JSON.stringify(watch)}`);
  }
  if (options['interval'] !== undefined) throw new ClientError('BAD_OPTION', 'expected either --watch or --interval');
  if (isRepeatable(name, options)) return;
  throw new ClientError('BAD_OPTION', `--watch would repeat the change that ${name} makes`, { hint: 'leave it out' });
}

/** Runs the command once, or until interrupted if an interval is set. */
async function repeat(
  command: Subcommand,
  options: Record<string, unknown>,
  common: CommonOptions,
  streams: Streams,
): Promise<number> {
  const interval = options['interval'];
  const seconds = typeof interval === 'number' ? interval : Number(common.watch ?? 0) || 0;
  const everyMs = 1000 * (common.watch === true ? DEFAULT_WATCH_S : seconds);
  const asJson = common.json === true;
  const isTerminal = streams.isTerminal === true;
  const environment = await environmentOf();
  const access = await accessOf(common, environment);
  const nameServers =
    common.namesrvAddr ?? environment.machine.namesrvAddr ?? process.env['NAMESRV_ADDR'] ?? '127.0.0.1:9876';
  const admin = openAdmin(options, nameServers, access);
  const context = contextOf(admin, nameServers, access, common, streams);
  try {
    for (;;) {
      const view = await command.run(context, options);
      context.progress.clear();
      if (everyMs > 0 && !asJson && isTerminal) streams.out(CLEAR);
      await printView(view, { asJson, isCompact: everyMs > 0, isTerminal }, streams);
      if (everyMs <= 0) return view.failed === true ? ExitCode.FAILED : ExitCode.DONE;
      await new Promise((resolve) => setTimeout(resolve, everyMs));
    }
  } catch (error) {
    throw await explainUnrouted(admin, options['topic'], error);
  } finally {
    context.progress.clear();
    await admin.stop();
  }
}

function openAdmin(options: Record<string, unknown>, nameServers: string, access: Access): Admin {
  const controllers = options['controllerAddress'];
  const cluster = options['onlyCluster'];
  return new Admin({
    nameServers,
    ...(typeof cluster === 'string' ? { cluster } : {}),
    ...(typeof controllers === 'string' ? { controllers } : {}),
    ...access,
  });
}

function contextOf(
  admin: Admin,
  nameServers: string,
  access: Access,
  common: CommonOptions,
  streams: Streams,
): Context {
  const progress = new ProgressLine(streams.isErrorTerminal === true ? (text) => streams.error(text) : undefined);
  const isDryRun = common.dryRun === true;
  return {
    admin,
    nameServers,
    access,
    isTerminal: streams.isTerminal === true,
    isDryRun,
    progress,
    confirmAction(...what) {
      progress.clear();
      return confirm(
        what.map((line) => printable(line)),
        { dryRun: isDryRun, yes: common.yes === true },
      );
    },
    printNote(line) {
      progress.clear();
      streams.error(`${printable(line)}\n`);
    },
  };
}

function parserOf(name: string, description: string, command: Subcommand, streams: Streams): Command {
  const program = new Command(`mqadmin ${name}`)
    .description(description)
    .exitOverride()
    .allowExcessArguments(!takesArguments(command))
    .showHelpAfterError(`(mqadmin help ${name} shows the options)`)
    .configureOutput({
      writeOut: (text) => streams.out(text),
      writeErr: (text) => streams.error(text),
      outputError: (text, write) => write(text.replace(/^error: /, 'mqadmin: ')),
    });
  for (const one of Object.values(command.flags)) {
    if (isPositional(one.definition)) program.argument(one.definition, one.description);
    else program.addOption(optionOf(one));
  }
  program
    .option(
      '-n, --namesrvAddr <list>',
      'name servers, host:port;host:port (default: NAMESRV_ADDR, else 127.0.0.1:9876)',
    )
    .option('--json', 'print the result as JSON')
    .option('--watch [seconds]', `repeat at this interval (default: ${DEFAULT_WATCH_S})`)
    .option('--accessKey <key>', 'user name (default: MQADMIN_ACCESS_KEY)')
    .option('--secretKey <key>', 'password (default: MQADMIN_SECRET_KEY)')
    .option(
      '--tls',
      "use TLS as configured in /etc/rocketmq/tls.properties; without that file, verify with the system's authorities",
    )
    .option('--tlsConfig <file>', 'use TLS with the tls.client.* keys of this file (default: MQADMIN_TLS_CONFIG)');
  if (command.destructive === true || command.mayBeDestructive === true) {
    program.option('--dry-run', 'only print what would be done').option('-y, --yes', 'skip the confirmation');
  }
  const lists = Object.values(command.flags).flatMap(({ isList, definition }) => (isList ? definition : []));
  for (const option of program.options) if (!lists.includes(option.flags)) refuseSecondValue(program, option);
  return program;
}

/** Only the last value would apply, and so a repeated condition would widen a selection. */
function refuseSecondValue(program: Command, option: Option): void {
  const values = new Set<unknown>();
  program.on(`option:${option.name()}`, (value: unknown) => {
    values.add(value);
    if (values.size > 1) program.error(`error: option '${option.flags}' takes one value, but is repeated with another`);
  });
}

function optionOf({ definition, description, required, isList }: Flag<unknown>): Option {
  const option = new Option(definition, description).makeOptionMandatory(required);
  return isList === true ? option.argParser((value, earlier = '') => `${earlier},${value}`) : option;
}

const takesArguments = ({ flags }: Subcommand): boolean =>
  Object.values(flags).some(({ definition }) => isPositional(definition));

/**
 * A word that belongs to no option is usually the rest of a value, as in `-a Pub Sub`. RocketMQ's tool ignores such
 * words, and published lines have two kinds that change nothing: a second command name, and `true` after a switch.
 * @throws CommanderError
 */
function checkStrayWords(
  program: Command,
  words: readonly string[],
  { destructive }: Subcommand,
  streams: Streams,
): void {
  const switches = program.options.filter((option) => option.isBoolean()).flatMap(({ short, long }) => [short, long]);
  const harmless = words.filter((word, at) =>
    at === 0 ? allEntries().some(({ name }) => name === word) : word === 'true' && switches.includes(words[at - 1]),
  );
  for (const word of program.args) {
    if (word.toLowerCase() === 'false') {
      program.error('error: "false" belongs to no option; to turn a switch off, leave it out');
    }
    if (destructive || harmless.shift() !== word) {
      program.error(`error: "${printable(word)}" belongs to no option; quote a value that has spaces`);
    }
    streams.error(`mqadmin: the argument ${word} is ignored\n`);
  }
}

/** Whether a definition is a positional argument, such as `<node>`. */
const isPositional = (definition: string): boolean => definition.startsWith('<');

/**
 * @param words positional arguments, in definition order
 * @throws ClientError BAD_OPTION
 */
function valuesOf(
  flags: Flags,
  given: Record<string, string | true | undefined>,
  words: readonly string[],
): Record<string, unknown> {
  const left = [...words];
  return Object.fromEntries(
    Object.entries(flags).map(([name, one]) => [
      name,
      one.read(isPositional(one.definition) ? left.shift() : given[new Option(one.definition).attributeName()]),
    ]),
  );
}
