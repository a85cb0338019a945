import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { CLUSTER_CREDENTIALS, JAVA_ACL_KEYS } from '../../../harness/java-acl';
import { javaClassPath, javaFlags } from '../../../harness/java-programs';
import { E2E_ROOT } from '../../../harness/paths';
import { mustRun } from '../../../harness/run-command';
import { Sandbox } from '../../../harness/sandbox';
import { shellSectionsOf } from '../../../harness/shell-sections';

export interface Replica {
  /** The name of its configuration file and its store. */
  readonly name: string;
  readonly port: number;
}

/** A replica group, with the roles that it starts with. */
export interface Pair {
  readonly brokerName: string;
  readonly master: Replica;
  readonly slave: Replica;
}

export const PAIRS: readonly [Pair, Pair] = [
  { brokerName: 'broker-a', master: { name: 'a0', port: 30911 }, slave: { name: 'a1', port: 30921 } },
  { brokerName: 'broker-b', master: { name: 'b0', port: 31911 }, slave: { name: 'b1', port: 31921 } },
];

const SETUP = shellSectionsOf('docs/operations/manual.md').get('Shell setup')!;
const CONTROLLER = '127.0.0.1:9878';
const CREDENTIALS = '{"accessKey":"cluster","secretKey":"cluster-secret"}';
const PROXY = {
  rocketMQClusterName: 'DefaultCluster',
  namesrvAddr: '127.0.0.1:9876',
  authenticationEnabled: true,
  authorizationEnabled: true,
  authenticationMetadataProvider: 'org.apache.rocketmq.proxy.auth.ProxyAuthenticationMetadataProvider',
  authorizationMetadataProvider: 'org.apache.rocketmq.proxy.auth.ProxyAuthorizationMetadataProvider',
  innerClientAuthenticationCredentials: CREDENTIALS,
  enableAclRpcHookForClusterMode: true,
};

/** RocketMQ 5.5.1 with ACL 2.0 in a sandbox, beside an unpacked BatonMQ: a name server, two groups and a proxy. */
export class JavaInstallation {
  private constructor(
    readonly sandbox: Sandbox,
    private readonly home: string,
  ) {}

  static async open(directory: string): Promise<JavaInstallation> {
    const build = [join(E2E_ROOT, '../tools/distribution/build.mjs'), '--out', directory, '--skip-packages'];
    await mustRun(process.execPath, build, { limitMs: 60_000 });
    const home = join(directory, 'batonmq');
    await writeStartScripts(join(home, 'java'));
    return new JavaInstallation(await Sandbox.open(home, { hasReadOnlyConfiguration: true }), home);
  }

  /** Runs commands in the shell of the operations manual, whose functions then refer to `pair`. */
  async run(commands: string, pair = PAIRS[0]): Promise<string> {
    const setup = SETUP.replace('broker-a', pair.brokerName);
    const variables = `CONF=conf CONTROLLERS=${CONTROLLER} ROCKETMQ=$PWD/java IP=127.0.0.1`;
    // The manual looks for processes by their command line, which therefore must not contain the script.
    const script = join(this.home, `${pair.brokerName}.sh`);
    writeFileSync(script, ['set -e', CLUSTER_CREDENTIALS, setup, variables, commands].join('\n'));
    const { code, stdout, stderr } = await this.sandbox.run(`sh '${script}'`);
    if (code !== 0) throw new Error(`exit code ${code}:\n${commands}\n${(stdout + stderr).slice(-4000)}`);
    return stdout;
  }

  async start(hasControllers: boolean): Promise<void> {
    // Java cannot detect its address if there is only a loopback interface.
    await this.run('ip link add lan type bridge; ip addr add 10.0.0.1/24 dev lan; ip link set lan up');
    this.configureNameServer(hasControllers ? 'java-controller' : undefined);
    await this.run(`start "$ROCKETMQ/bin/mqnamesrv" namesrv; ${booted('namesrv')}`);
    const startPair = async (pair: Pair): Promise<void> => {
      this.configure(pair, hasControllers);
      for (const { name } of [pair.master, pair.slave]) {
        await this.run(`start "$ROCKETMQ/bin/mqbroker" ${name}; ${booted(name)}`, pair);
      }
    };
    await Promise.all(PAIRS.map(startPair));
    await this.brokersAreRegistered();
    writeFileSync(join(this.home, 'conf/proxy.json'), JSON.stringify(PROXY));
    await this.startProxy('"$ROCKETMQ/bin/mqproxy"');
  }

  /** Writes the files for the next start of both replicas. */
  configure({ brokerName, master, slave }: Pair, hasControllers: boolean): void {
    const controlled = { enableControllerMode: true, controllerAddr: CONTROLLER, allAckInSyncStateSet: true };
    for (const [brokerId, { name, port }] of [master, slave].entries()) {
      const classic = { brokerId, brokerRole: brokerId === 0 ? 'ASYNC_MASTER' : 'SLAVE' };
      const keys = {
        brokerClusterName: 'DefaultCluster',
        brokerName,
        namesrvAddr: '127.0.0.1:9876',
        brokerIP1: '127.0.0.1',
        brokerIP2: '127.0.0.1',
        listenPort: port,
        haListenPort: port + 1,
        haTrustedAddresses: '127.0.0.1',
        storePathRootDir: join(this.home, 'data', name),
        mappedFileSizeCommitLog: 16 << 20,
        initAuthenticationUser: '{"username":"admin","password":"first"}',
        // With the default, an idle Java broker takes a fifth of a core.
        timerFlushIntervalMs: 60_000,
        // A transaction must stay open however long the migration takes.
        transactionCheckInterval: 10_000,
        transactionCheckMax: 10_000,
        ...(hasControllers ? controlled : classic),
      };
      writeFileSync(join(this.home, `conf/${name}.conf`), `${linesOf(keys)}${JAVA_ACL_KEYS}\n`);
    }
  }

  /** @param file the configuration file in its command line */
  async stopJava(file: string): Promise<void> {
    await this.run(`JVM='^java .*conf/${file}'; pkill -f "$JVM"; while pgrep -f "$JVM"; do sleep 1; done`);
  }

  /** Ours embeds a controller. */
  async replaceNameServer(): Promise<void> {
    await this.stopJava('namesrv.conf');
    this.configureNameServer('controller');
    await this.run('start mqnamesrv namesrv');
    await this.brokersAreRegistered();
  }

  async replaceProxy(): Promise<void> {
    await this.stopJava('proxy.json');
    await this.startProxy('mqproxy');
  }

  private async startProxy(program: string): Promise<void> {
    await this.run(`: >proxy.out; ${program} -pc conf/proxy.json >>proxy.out 2>&1 & ${booted('proxy')}`);
  }

  private async brokersAreRegistered(): Promise<void> {
    await this.run('until [ "$(mqadmin clusterList | grep -c 127.0.0.1:3)" = 4 ]; do sleep 2; done');
  }

  private configureNameServer(controllerStore: string | undefined): void {
    const controller = controllerStore !== undefined && {
      enableControllerInNamesrv: true,
      controllerDLegerGroup: 'group1',
      controllerDLegerPeers: `n0-${CONTROLLER}`,
      controllerDLegerSelfId: 'n0',
      controllerStorePath: join(this.home, 'data', controllerStore),
      innerClientAuthenticationCredentials: CREDENTIALS,
    };
    const keys = { orderMessageEnable: true, kvConfigPath: join(this.home, 'data/kvConfig.json'), ...controller };
    writeFileSync(join(this.home, 'conf/namesrv.conf'), linesOf(keys));
  }
}

const linesOf = (keys: object): string =>
  Object.entries(keys)
    .map(([key, value]) => `${key}=${value}\n`)
    .join('');

/** A command that waits for the server that was last started in the background, and fails if that has ended. */
const booted = (name: string): string =>
  `until grep -qE 'boot success|startup success' ${name}.out; do kill -0 $! || { cat ${name}.out; exit 1; }; sleep 1; done`;

/** Maven has RocketMQ's classes, but not its start scripts. */
async function writeStartScripts(java: string): Promise<void> {
  mkdirSync(join(java, 'bin'), { recursive: true });
  // RocketMQ's own logging configuration takes most of the time of a start.
  const logging = join(java, 'logback.xml');
  writeFileSync(logging, '<configuration><root level="OFF"/></configuration>');
  const flags = [...javaFlags(java, '768m'), `-Drmq.logback.configurationFile=${logging}`];
  for (const [program, main, artifacts] of [
    ['mqnamesrv', 'namesrv.NamesrvStartup', 'server-5.5.1'],
    ['mqbroker', 'broker.BrokerStartup', 'server-5.5.1'],
    ['mqproxy', 'proxy.ProxyStartup', 'proxy-5.5.1'],
  ] as const) {
    const environment = `ROCKETMQ_HOME='${java}' CLASSPATH='${await javaClassPath(artifacts)}'`;
    const command = `java ${flags.join(' ')} org.apache.rocketmq.${main} "$@"`;
    writeFileSync(join(java, 'bin', program), `#!/bin/sh\n${environment} ${command}\n`, { mode: 0o755 });
  }
}
