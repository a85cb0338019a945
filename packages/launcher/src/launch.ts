import {
  formatProperties,
  readConfig,
  readEnvironment,
  rejectMisreadPaths,
  type AnySchema,
  type ConfigFormat,
  type DataPaths,
  type Defaults,
  type LoadedConfig,
} from '@batonmq/config';
import { codeOf, nodeHost, silentLog, startAll, textOf, type Host, type Lifecycle } from '@batonmq/host';
import { checkClientTls, ignoreClosedPipes, nodeWatchdog, type PassedSockets } from '@batonmq/host/internals';
import { CertificateExpiry } from '@batonmq/metrics';
import { reportOnQuit } from './diagnostic-report';
import { failureCode } from './failure-code';
import { forgottenFileFlag } from './forgotten-file-flag';
import { gateFor } from './gate';
import { surviveHangup } from './hangup';
import { keepHeapHeadroom } from './heap-headroom';
import { reportEarlierExits } from './supervisor/earlier-exits';
import { supervise, type SupervisedProgram } from './supervisor/supervise';
import { INSTANCE, connectionsFromSupervisor, isSupervised, reportFailure } from './supervisor/supervised';
import { SupervisorWatch } from './supervisor/supervisor-watch';
import { monitoringOf, type MonitoringOptions } from './monitoring/monitoring';
import { markedAs } from './log/journal';
import { openLog, type ProgramLog } from './log/open-log';
import { printFatal } from './log/pino-log';
import { withNativeCrc } from './native-crc';
import { networkFor, tlsFor, warnOfTlsFile, withLimits } from './network';
import { readFlags, type Flags, type OwnFlags } from './read-flags';
import { configWarnings, readProperties, reportableWarnings, schemasOf } from './read-properties';
import { onNpxExit } from './shutdown/npx-exit';
import { onStopRequest } from './shutdown/stop-request';
import { version } from './version';
import { currentWorker } from './workers/worker';
import { superviseWorkers, type WorkerOptions } from './workers/worker-pool';
import { enlargeThreadPool } from './thread-pool';

/** A program's components in start order, and the lines to print on stdout once all have started. */
export interface Composition {
  readonly components: readonly Lifecycle[];
  readonly ready: () => readonly string[];
  /** Metrics and health checks. */
  readonly monitoring?: MonitoringOptions;
  /** Overrides the program's `stopLimitMs`, if that depends on the configuration. */
  readonly stopLimitMs?: number;
  /** The addresses that live updates have changed, by key. They decide who may connect. */
  readonly updatedKeys?: () => ReadonlyMap<string, string>;
}

/** Describes a server program for `launch`: its flags, configuration schemas and components. */
export interface Program extends OwnFlags {
  readonly name: string;
  readonly description: string;
  /** The schemas of the configuration file, in order of precedence. */
  readonly schemas: readonly AnySchema[];
  /** Set by brokers and proxies, which admit only their own machine while their cluster is on it. */
  readonly servesMessages?: boolean;
  /** Default: properties. */
  readonly format?: ConfigFormat;
  /** Where it keeps its state. It does not start with a new one if such a path may have been misread. */
  readonly dataPaths?: (machine: Defaults) => DataPaths;
  /** Omit to run as a single process. */
  readonly supervisor?: SupervisedProgram;
  /**
   * Runs several copies of the program behind the same ports, unless it returns undefined. The supervisor also calls
   * `compose`, for its checks and labels, but starts none of the components.
   * @throws BatonError
   */
  readonly workers?: (properties: Properties) => WorkerOptions | undefined;
  /** Timeout for a graceful stop. Default: 10 s. */
  readonly stopLimitMs?: number;
  /** Keys that `-m` prints. */
  readonly important?: readonly string[];
  /** The values that follow from several keys, for printing the configuration. */
  readonly derivedValues?: (properties: Properties) => object;
  /** The configuration file used without `-c`. Runtime changes are written to it. */
  readonly storedAt?: (machine: Defaults) => string;
  /** Finds a file to use without `-c`. Unlike `storedAt`, a returned file must exist. */
  readonly defaultFile?: (files: Host['files'], machine: Defaults, flags: Flags) => string | undefined;
  /**
   * Commands that run instead of the server if the first argument names them. They get the other arguments, and return
   * the exit code.
   */
  readonly subcommands?: ReadonlyMap<string, (args: string[]) => Promise<number>>;
  /** Selects another program to run in this process instead, and its flags. */
  readonly delegate?: (properties: Properties, flags: Flags) => Promise<{ program: Program; flags: Flags } | undefined>;
  /** Checks the configuration after `-p` or `-m` has printed it. Otherwise, `compose` must do so. @throws BatonError */
  readonly validate?: (properties: Properties) => void;
  /** @throws BatonError, shown to the user as one line */
  compose(host: Host, properties: Properties): Composition;
}

/** The raw configuration and the context needed to parse it. */
export interface Properties {
  readonly map: ReadonlyMap<string, string>;
  /** The part of it that is from a file. */
  readonly loaded?: LoadedConfig | undefined;
  /** The origin of the configuration, for error messages. */
  readonly source: string;
  /** The file in which runtime changes are persisted: the `-c` argument, or else `storedAt`. */
  readonly file?: string | undefined;
  readonly machine: Defaults;
  /** That of the {@link Program}. */
  readonly servesMessages?: boolean | undefined;
}

/** Default timeout for a graceful stop. */
const STOP_LIMIT_MS = 10_000;

/**
 * Parses the flags and the configuration file, starts the program and runs it until SIGINT or SIGTERM. A startup
 * failure is reported in one line on stderr.
 * @returns the exit code: 0 after a requested stop, 1 on failure; under systemd, 78 if a retry cannot help
 * @example
 * process.exit(await launch(program));
 */
export async function launch(program: Program, argv: readonly string[] = process.argv): Promise<number> {
  enlargeThreadPool();
  ignoreClosedPipes();
  const subcommand = program.subcommands?.get(argv[2] ?? '');
  if (subcommand !== undefined) return subcommand(argv.slice(3));
  const outcome = readFlags(program.name, program.description, argv, program);
  if (outcome.kind === 'exit') return outcome.code;
  const problem = misplacedSubcommand(program, outcome.flags) ?? forgottenFileFlag(program.name, argv, outcome.flags);
  if (problem === undefined) return run(program, outcome.flags);
  printFatal(`${program.name}: ${problem}`);
  return 1;
}

/** Ignoring such an argument like other stray ones would start the server, perhaps as root on another user's store. */
function misplacedSubcommand({ name, subcommands }: Program, { strayArguments }: Flags): string | undefined {
  const strays = strayArguments?.map((one) => one.toLowerCase()) ?? [];
  const word = [...(subcommands?.keys() ?? [])].find((one) => strays.includes(one.toLowerCase()));
  return word && `${word} must be the first argument, and is case-sensitive; run: ${name} ${word} <options>`;
}

/** @param command the name by which the process was started, which a delegate keeps */
async function run(program: Program, flags: Flags, command = program.name): Promise<number> {
  let output: ProgramLog | undefined;
  // Exit with the supervisor, even if it is killed.
  if (isSupervised()) process.on('disconnect', () => process.exit(1));
  try {
    const environment = readEnvironment(process.env);
    const properties =
      (await currentWorker()?.properties()) ?? readProperties(program, nodeHost(silentLog), flags, environment);
    const other = await program.delegate?.(properties, flags);
    if (other !== undefined) return await run(other.program, other.flags, command);
    const warnings = [...environment.warnings, ...configWarnings(program, properties, flags)];
    if (!isSupervised()) {
      for (const line of warnings) process.stderr.write(`${markedAs('warning', `${program.name}: ${line}`)}\n`);
    }
    const checkPaths = (): void => {
      const dataPaths = program.dataPaths?.(properties.machine);
      if (dataPaths) rejectMisreadPaths(nodeHost(silentLog).files, dataPaths, properties.map, properties.loaded);
    };
    if (flags.printConfigItem || flags.printImportantConfig) {
      printConfig(program, properties, flags.printConfigItem === true);
      program.validate?.(properties);
      checkPaths();
      return 0;
    }
    // As in RocketMQ, a name server or a broker starts on its defaults, so this is no error.
    if (flags.configFile === undefined && properties.map.size === 0 && !isSupervised()) {
      process.stderr.write(`${program.name}: there is no configuration; pass a file with -c <file>\n`);
    }
    checkPaths();
    surviveHangup();
    const { supervisor } = program;
    const addresses = isSupervised() ? undefined : supervisor?.addresses(properties, process.channel !== undefined);
    const workers = isSupervised() ? undefined : program.workers?.(properties);
    const { homeDir } = properties.machine;
    output = openLog(program.name, {
      homeDir,
      subdirectory: environment.logSubdirectory,
      isSupervisor: addresses !== undefined || workers !== undefined,
      instance: isSupervised() ? process.env[INSTANCE] : undefined,
    });
    for (const reason of warnings) output.fileLog.warn({ reason }, 'configuration warning');
    reportOnQuit(output.log);
    const base = nodeHost(output.log);
    const host = { ...base, checksums: withNativeCrc(base), machine: { ...base.machine, homeDir } };
    host.diagnostics.addConfigWarnings(reportableWarnings(program, properties, flags, environment));
    reportEarlierExits(host);
    const { stopLimitMs = STOP_LIMIT_MS } = program;
    const composition =
      supervisor !== undefined && addresses !== undefined
        ? supervise(supervisor, host, properties, addresses)
        : workers !== undefined
          ? superviseWorkers(host, properties, workers, { stopLimitMs, ...program.compose(host, properties) })
          : composeProgram(program, host, properties, connectionsFromSupervisor());
    return await serve(command, output, composition, composition.stopLimitMs ?? stopLimitMs);
  } catch (error) {
    const code = codeOf(error);
    // The supervised child has already printed the error.
    if (code === 'CHILD_FAILED') return failureCode(error);
    printFatal(`${program.name}: ${textOf(error)}${code === undefined ? '' : ` [${code}]`}`);
    output?.fileLog.error({ version: version(), code, error: textOf(error) }, 'failed to start');
    if (code === undefined && process.env['BATONMQ_LOG_LEVEL'] === 'debug') console.error(error);
    await reportFailure(error);
    return failureCode(error);
  } finally {
    await output?.close();
  }
}

/**
 * Builds a program's components with the configured TLS, connection limits and monitoring. Unlike `launch`, it leaves
 * the process alone, so it also serves to embed a program.
 */
export function composeProgram(
  program: Program,
  base: Host,
  properties: Properties,
  passedSockets?: PassedSockets,
): Composition {
  const host = withLimits(base, properties, currentWorker() && program.workers?.(properties)?.count);
  const tls = tlsFor(host, properties);
  warnOfTlsFile(host, properties);
  checkClientTls(tls.client());
  let updatedKeys: Composition['updatedKeys'] = undefined;
  const gate = gateFor(host, properties, () => updatedKeys?.());
  gate?.announce();
  const network = networkFor(host, properties, passedSockets, tls, gate);
  const watchdog = nodeWatchdog(host.log, () => tls.client());
  const expiry = new CertificateExpiry(host, () => tls.expiries());
  const composition = withExpiry(program.compose({ ...host, network, watchdog }, properties), expiry);
  updatedKeys = composition.updatedKeys;
  const worker = currentWorker();
  // The pool replaces a worker that does not answer its polls, which wait in the same queue as the sockets.
  if (worker !== undefined) return worker.report(host, composition);
  const watch = passedSockets && new SupervisorWatch(host.log);
  const components = watch === undefined ? composition.components : [watch, ...composition.components];
  return {
    ...composition,
    components: monitoringOf(host, properties, components, composition.monitoring, watch?.problem, gate),
  };
}

function withExpiry(composition: Composition, expiry: CertificateExpiry): Composition {
  const { components, monitoring } = composition;
  return {
    ...composition,
    components: [expiry, ...components],
    monitoring: monitoring && { ...monitoring, metrics: [...monitoring.metrics, expiry.metric] },
  };
}

function printConfig(program: Program, properties: Properties, all: boolean): void {
  const { map, source, machine } = properties;
  const read = readConfig(schemasOf(program), map, source, machine);
  const values = { ...(read.values as object), ...program.derivedValues?.(properties) };
  const specs = new Map(schemasOf(program).flatMap((schema) => Object.entries(schema.keys)));
  const shown = Object.entries(values).filter(
    ([key, value]) =>
      value !== undefined && specs.get(key)?.secret !== true && (all || program.important?.includes(key)),
  );
  process.stdout.write(`${formatProperties(new Map(shown.map(([key, value]) => [key, String(value)])))}\n`);
}

const SIGNALS = ['SIGINT', 'SIGTERM'] as const;

async function serve(
  command: string,
  { log, fileLog }: ProgramLog,
  { components, ready }: Composition,
  stopLimitMs: number,
): Promise<number> {
  const { promise: stopRequested, resolve: requestStop } = Promise.withResolvers<string>();

  const endNow = (): never => process.exit(130);
  // Ctrl-C also reaches the supervisor, which then stops the child with SIGTERM.
  if (isSupervised()) process.on('SIGINT', () => {}).on('SIGTERM', requestStop);
  else for (const signal of SIGNALS) process.on(signal, requestStop);

  // Stop with the parent process, even if it is killed.
  if (process.channel !== undefined) {
    process.on('disconnect', () => requestStop('disconnect'));
    process.channel.unref();
  }

  const stopListening = onStopRequest(log, () => requestStop('request'));
  const stopWatchingNpx = onNpxExit(command, () => requestStop('npx ended'));
  const stopObservingHeap = keepHeapHeadroom();
  const keepAlive = setInterval(() => {}, 2 ** 30);

  try {
    const starting = startAll(components, log);
    const first = await Promise.race([starting, stopRequested]);
    if (typeof first !== 'string') {
      log.info({ version: version(), node: process.version }, 'started');
      for (const line of ready()) {
        process.stdout.write(`${line}\n`);
        fileLog.info({}, line);
      }
      process.send?.('ready');
      await stopRequested;
    }

    // A second Ctrl-C exits immediately. A second SIGTERM does not: it is normal after a preStop hook sent the first.
    if (!isSupervised()) process.on('SIGINT', endNow);
    log.info({ reason: await stopRequested }, 'stopping');
    const limit = new Promise((resolve) => setTimeout(resolve, stopLimitMs, 'timeout').unref());
    if ((await Promise.race([starting.then((stop) => stop()), limit])) === 'timeout') {
      log.warn({ stopLimitMs }, 'graceful stop timed out');
    } else {
      log.info({}, 'stopped');
    }
    return 0;
  } finally {
    for (const signal of SIGNALS) process.off(signal, requestStop).off(signal, endNow);
    stopListening();
    stopWatchingNpx();
    stopObservingHeap();
    clearInterval(keepAlive);
  }
}
