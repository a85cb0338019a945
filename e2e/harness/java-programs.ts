import { createHash } from 'node:crypto';
import { existsSync, readFileSync, readdirSync, renameSync, rmSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { E2E_ROOT, cacheDirectory, fingerprint } from './paths';
import { mustRun } from './run-command';

/** A folder of e2e/programs/java with a pom.xml: one set of artifacts in one version. */
export type JavaArtifacts =
  | 'client-5.5.1'
  | 'client-5.4.0'
  | 'client-4.9.8'
  | 'client-4.9.7'
  | 'server-5.5.1'
  | 'server-5.4.0'
  | 'server-4.9.7'
  | 'grpc-client-5.0.7'
  | 'grpc-client-5.2.2'
  | 'proxy-5.5.1'
  | 'kafka-4.4.0'
  | 'spring-boot-starter-2.3.6'
  | 'spring-cloud-stream-2023.0.3.3'
  | StoreArtifacts;
export type StoreArtifacts = 'store-5.5.1' | 'store-5.4.0' | 'store-4.9.7';

/**
 * The programs of e2e/programs/java/programs, and of the folders store, grpc, spring* and admin for their artifacts.
 */
export type JavaProgram =
  | 'StoreDriver'
  | 'Producer'
  | 'Consumer'
  | 'PopConsumer'
  | 'EveryKind'
  | 'StoreReader'
  | 'TopicReader'
  | 'DefaultProducer'
  | 'SteadyClient'
  | 'TunedClient'
  | 'HalfwayConsumer'
  | 'DelayedProducer'
  | 'Transactions'
  | 'BenchConsumer'
  | 'BenchProducer'
  | 'RemotingBench'
  | 'TimedMessages'
  | 'BatchMessages'
  | 'GrpcClient'
  | 'GrpcTraffic'
  | 'GrpcLite'
  | 'RemotingStreams'
  | 'GrpcStreams'
  | 'GrpcBench'
  | 'SpringStarter'
  | 'ShopDriver'
  | 'StreamBinder'
  | 'AdminShell';

const MAVEN_LIMIT_MS = 480_000;
const JAVAC_LIMIT_MS = 120_000;
const JAVA = join(E2E_ROOT, 'programs/java');
const PARENT_POM = join(JAVA, 'pom.xml');
const BENCHMARKS = join(E2E_ROOT, '..', 'tools', 'bench', 'java');
const PACKAGE = join('batonmq', 'e2e');
/** Source files shared by all programs. */
const COMMON_SOURCES = ['Events.java', 'Options.java', 'Program.java', 'Stop.java', 'Streams.java'];

const classPaths = new Map<JavaArtifacts, Promise<string>>();

/** The class path of a set of artifacts; Maven resolves it once, later runs start from the cache. */
export function javaClassPath(artifacts: JavaArtifacts): Promise<string> {
  const known = classPaths.get(artifacts) ?? resolveClassPath(artifacts);
  classPaths.set(artifacts, known);
  return known;
}

async function resolveClassPath(artifacts: JavaArtifacts): Promise<string> {
  const pom = join(E2E_ROOT, 'programs/java', artifacts, 'pom.xml');
  const file = join(cacheDirectory('java'), `${artifacts}-${fingerprint([PARENT_POM, pom])}.classpath`);
  const known = existsSync(file) ? readFileSync(file, 'utf8').trim() : '';
  if (known !== '' && known.split(delimiter).every((jar) => existsSync(jar))) return known;
  const fresh = `${file}.${process.pid}`;
  const goal = ['dependency:build-classpath', '-Dmdep.includeScope=runtime', `-Dmdep.outputFile=${fresh}`];
  // The phase `validate` checks the versions of Maven and Java. The programs run on the PATH's Java, so Maven does too.
  const env = { ...process.env, JAVA_HOME: undefined };
  await mustRun('mvn', ['-q', '-B', '-f', pom, 'validate', ...goal], { env, limitMs: MAVEN_LIMIT_MS });
  renameSync(fresh, file);
  return readFileSync(file, 'utf8').trim();
}

const compiled = new Map<JavaArtifacts, Promise<string>>();

/** Our programs compiled against a set of artifacts, and that set: what `java -cp` needs to run one. */
export function compiledPrograms(artifacts: JavaArtifacts): Promise<string> {
  const known = compiled.get(artifacts) ?? compile(artifacts);
  compiled.set(artifacts, known);
  return known;
}

async function compile(artifacts: JavaArtifacts): Promise<string> {
  const classPath = await javaClassPath(artifacts);
  const sources = sourcesFor(artifacts);
  // The binder needs Spring Boot 3.2, which cannot scan newer classes.
  const release = artifacts.startsWith('spring-cloud-') ? '21' : '25';
  const key = createHash('sha256')
    .update(classPath + release)
    .update(fingerprint(sources))
    .digest('hex')
    .slice(0, 16);
  const classes = join(cacheDirectory('java'), `${artifacts}-${key}.classes`);
  if (!existsSync(classes)) {
    const fresh = `${classes}.${process.pid}`;
    rmSync(fresh, { recursive: true, force: true });
    const options = [
      '--release',
      release,
      '-d',
      fresh,
      '-cp',
      classPath,
      '-proc:none',
      '-nowarn',
      '-encoding',
      'UTF-8',
    ];
    await mustRun('javac', [...options, ...sources], { limitMs: JAVAC_LIMIT_MS });
    // A concurrent run may have compiled the same sources meanwhile.
    if (existsSync(classes)) rmSync(fresh, { recursive: true });
    else renameSync(fresh, classes);
  }
  return `${classes}${delimiter}${classPath}`;
}

/** Selects the sources that compile against these artifacts. Version-specific files are next to the pom.xml. */
function sourcesFor(artifacts: JavaArtifacts): string[] {
  const filesIn = (folder: string): string[] =>
    [join(JAVA, folder, PACKAGE), join(BENCHMARKS, folder)]
      .filter((directory) => existsSync(directory))
      .flatMap((directory) => readdirSync(directory).map((name) => join(directory, name)))
      .filter((path) => path.endsWith('.java'));
  const ground = COMMON_SOURCES.map((name) => join(JAVA, 'programs', PACKAGE, name));
  if (artifacts === 'server-4.9.7') return [...ground, ...filesIn(artifacts)];
  if (artifacts.startsWith('server-')) return [...ground, ...filesIn('admin')];
  if (artifacts.startsWith('grpc-')) {
    return [...ground, ...filesIn('grpc'), ...filesIn('rounds'), ...filesIn(artifacts)];
  }
  if (artifacts.startsWith('spring-')) return [...ground, ...filesIn('spring'), ...filesIn(artifacts)];
  if (!artifacts.startsWith('store-')) return [...filesIn('programs'), ...filesIn('rounds')];
  // The stores of one major version share their files, as in `store-5`.
  return [...ground, ...filesIn('store'), ...filesIn(artifacts.slice(0, artifacts.indexOf('.')))];
}

/**
 * JVM flags that keep RocketMQ's logs and state in `directory` instead of the home directory, and a small process
 * small.
 * @param memoryFlags replace the small heap and the serial collector, which would be unfair in a benchmark
 */
export function javaFlags(directory: string, heap = '256m', memoryFlags?: readonly string[]): string[] {
  return [
    ...(memoryFlags ?? ['-Xms64m', `-Xmx${heap}`, '-XX:+UseSerialGC']),
    '-XX:-UsePerfData',
    // In a suite, the optimizing compiler costs more time than it gains. Benchmarks do not run in Jest, and keep it.
    ...(process.env['JEST_WORKER_ID'] === undefined ? [] : ['-XX:TieredStopAtLevel=1']),
    `-Duser.home=${directory}`,
    `-Drocketmq.client.logRoot=${directory}`,
    `-Drocketmq.log.dir=${directory}`,
  ];
}
