import { join } from 'node:path';
import { builtGoPrograms, type GoProgram } from './go-programs';
import { compiledPrograms, javaFlags, type JavaArtifacts, type JavaProgram } from './java-programs';
import { LineProgram, type ProgramEvent } from './line-program';
import { E2E_ROOT } from './paths';
import { pythonWith } from './python-with';

export type ProgramArguments = Readonly<Record<string, string | number>>;
export type OnEvent = (event: ProgramEvent) => void;

/** A producer and a consumer of one official client, ready to be started. */
export interface Client {
  readonly name: string;
  /** Route refresh interval; add it to any timeout that covers a failover. */
  readonly routePollMs: number;
  producer(args: ProgramArguments, onEvent: OnEvent): LineProgram;
  consumer(args: ProgramArguments, onEvent: OnEvent): LineProgram;
}

const pairs = (args: ProgramArguments): string[] => Object.entries(args).map(([name, value]) => `${name}=${value}`);

/** RocketMQ 4.9's store unmaps its files by reflection; its start scripts open the same packages. */
export const OPENED = ['java.nio', 'java.lang', 'jdk.internal.ref', 'sun.nio.ch'].map(
  (name) => `--add-opens=java.base/${name}=ALL-UNNAMED`,
);

/**
 * One of our Java programs in a JVM of its own; what RocketMQ's client logs goes to `directory`.
 * @param flags of the JVM
 */
export async function javaProgram(
  artifacts: JavaArtifacts,
  directory: string,
  flags: readonly string[] = [],
): Promise<(program: JavaProgram, args: ProgramArguments, onEvent?: OnEvent) => LineProgram> {
  const classPath = await compiledPrograms(artifacts);
  return (program, args, onEvent) =>
    new LineProgram({
      name: `${program} (${artifacts})`,
      command: 'java',
      args: [...javaFlags(directory), ...flags, ...OPENED, '-cp', classPath, `batonmq.e2e.${program}`, ...pairs(args)],
      cwd: directory,
      ...(onEvent === undefined ? {} : { onEvent }),
    });
}

export async function javaClient(
  artifacts: JavaArtifacts,
  directory: string,
  flags: readonly string[] = [],
): Promise<Client> {
  const start = await javaProgram(artifacts, directory, flags);
  const pollNameServerInterval = 1000;
  return {
    name: `java ${artifacts}`,
    routePollMs: pollNameServerInterval,
    producer: (args, onEvent) => start('Producer', { ...args, pollNameServerInterval }, onEvent),
    consumer: (args, onEvent) => start('Consumer', { ...args, pollNameServerInterval }, onEvent),
  };
}

/** The C++ client: the library that PyPI's `rocketmq` brings, called by a few lines of Python. */
export async function cppClient(directory: string): Promise<Client> {
  const python = join(await pythonWith('rocketmq==0.4.4'), 'bin', 'python');
  const start = (program: string, args: ProgramArguments, onEvent: OnEvent): LineProgram =>
    new LineProgram({
      name: `c++ ${program}`,
      command: python,
      args: [join(E2E_ROOT, 'programs/python', `cpp_${program}.py`), ...pairs(args)],
      cwd: directory,
      env: { ...process.env, HOME: directory },
      onEvent,
    });
  return {
    name: 'c++ 1.2',
    routePollMs: 30_000,
    producer: (args, onEvent) => start('producer', args, onEvent),
    consumer: (args, onEvent) => start('consumer', args, onEvent),
  };
}

/** Returns a launcher for the Go programs, with `directory` as their home directory. */
export async function goProgram(
  directory: string,
): Promise<(program: GoProgram, args: ProgramArguments, onEvent: OnEvent) => LineProgram> {
  const programs = await builtGoPrograms();
  return (program, args, onEvent) =>
    new LineProgram({
      name: `go ${program}`,
      command: join(programs, program),
      args: pairs(args),
      cwd: directory,
      env: { ...process.env, HOME: directory, ROCKETMQ_GO_LOG_LEVEL: 'error' },
      onEvent,
    });
}

export async function goClient(directory: string): Promise<Client> {
  const start = await goProgram(directory);
  return {
    name: 'go v2',
    routePollMs: 30_000,
    producer: (args, onEvent) => start('producer', args, onEvent),
    consumer: (args, onEvent) => start('consumer', args, onEvent),
  };
}
