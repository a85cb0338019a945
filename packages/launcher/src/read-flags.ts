import type * as Commander from 'commander';
import { version } from './version';

/** Loaded on first use: it is an ES module, which Jest cannot load for a test that only embeds a server. */
// oxlint-disable-next-line typescript/no-require-imports
const commander = (): typeof Commander => require('commander') as typeof Commander;

/** The command-line flags common to all RocketMQ programs (ServerUtil). */
export interface Flags {
  readonly configFile?: string;
  readonly namesrvAddr?: string;
  readonly printConfigItem?: boolean;
  readonly printImportantConfig?: boolean;
  /** Configuration overrides from `--property` and program-specific flags. */
  readonly keys?: ReadonlyMap<string, string>;
  /** Arguments that belong to no flag. */
  readonly strayArguments?: readonly string[];
}

/** A program-specific flag. */
export interface OwnFlag {
  /** `--proxyMode <mode>`; without an argument it sets `true`. */
  readonly flag: string;
  readonly description: string;
  /** The key that it sets. */
  readonly key: string;
}

/** A program's additions to the common flags. */
export interface OwnFlags {
  readonly flags?: readonly OwnFlag[];
  /** Maps aliases to flags, such as `-pc` to `--configFile`. Needed for RocketMQ's two-letter short flags. */
  readonly aliases?: Readonly<Record<string, string>>;
  /** Appended to the output of `--help`. */
  readonly helpText?: string;
}

/** The parsed flags, or the exit code after printing help (0) or a usage error (1). */
export type FlagsOutcome =
  | { readonly kind: 'run'; readonly flags: Flags }
  | { readonly kind: 'exit'; readonly code: number };

/**
 * Parses the command line. Prints help and usage errors, but does not exit.
 * @param argv as in process.argv
 */
export function readFlags(
  program: string,
  description: string,
  argv: readonly string[],
  { flags: own = [], aliases = {}, helpText }: OwnFlags = {},
): FlagsOutcome {
  const { Command, CommanderError } = commander();
  const command = new Command(program)
    .description(description)
    .option('-c, --configFile <file>', 'properties file', onlyOneValue)
    .option('-n, --namesrvAddr <list>', 'name servers, host:port;host:port', onlyOneValue)
    .option('--property <key=value>', 'override a configuration key for this run; repeatable', addProperty)
    .option('-p, --printConfigItem', 'print all configuration items and exit')
    .option('-m, --printImportantConfig', 'print the most important configuration items and exit')
    .version(version())
    .exitOverride()
    .allowExcessArguments();
  for (const { flag, description: text } of own) {
    if (flag.includes('<')) command.option(flag, text, onlyOneValue);
    else command.option(flag, text);
  }

  const spellings = Object.entries(aliases).map(([alias, flag]) => `  ${alias}  as ${flag}`);
  if (spellings.length > 0) command.addHelpText('after', `\nOther spellings:\n${spellings.join('\n')}`);
  const canonical = new Map(Object.entries(aliases));
  if (helpText !== undefined) command.addHelpText('after', `\n${helpText}`);

  try {
    command.parse(argv.map((word) => word.replace(/^[^=]+/, (name) => canonical.get(name) ?? name)));
  } catch (error) {
    if (error instanceof CommanderError) return { kind: 'exit', code: error.exitCode === 0 ? 0 : 1 };
    throw error;
  }

  const { configFile, namesrvAddr, printConfigItem, printImportantConfig, property, ...rest } = command.opts<
    Flags & { readonly property?: ReadonlyMap<string, string> }
  >();
  const keys = new Map([...(property ?? []), ...keysOf(own, rest as Record<string, unknown>)]);
  const strayArguments = command.args.length > 0 ? command.args : undefined;
  const shared = { configFile, namesrvAddr, printConfigItem, printImportantConfig, strayArguments };
  const given = Object.fromEntries(Object.entries(shared).filter(([, value]) => value !== undefined)) as Flags;
  return { kind: 'run', flags: keys.size === 0 ? given : { ...given, keys } };
}

/** RocketMQ reads the first value and commander keeps the last, so either choice would drop settings. */
function onlyOneValue(value: string, before: string | undefined): string {
  const { InvalidArgumentError } = commander();
  if (before !== undefined && before !== value) {
    throw new InvalidArgumentError(`It takes one value, and has ${before} already.`);
  }
  return value;
}

function addProperty(text: string, before: ReadonlyMap<string, string> = new Map()): ReadonlyMap<string, string> {
  const { InvalidArgumentError } = commander();
  const equals = text.indexOf('=');
  if (equals < 1) throw new InvalidArgumentError('Expected key=value.');
  return new Map([...before, [text.slice(0, equals).trim(), text.slice(equals + 1).trim()]]);
}

/** Commander names `--enable-proxy` enableProxy. */
function keysOf(own: readonly OwnFlag[], values: Record<string, unknown>): Map<string, string> {
  const keys = new Map<string, string>();
  for (const { flag, key } of own) {
    const name = flag
      .replace(/^--(no-)?/, '')
      .replace(/ .*/, '')
      .replace(/-(\w)/g, (_all, letter: string) => letter.toUpperCase());
    // Commander stores `--no-x` as x, which defaults to true.
    if (values[name] !== undefined && !(flag.startsWith('--no-') && values[name] === true)) {
      keys.set(key, String(values[name]));
    }
  }
  return keys;
}
