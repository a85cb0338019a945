import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { eventually } from '../harness/deadline';
import { CLUSTER_CREDENTIALS, JAVA_ACL_KEYS } from '../harness/java-acl';
import { javaClassPath, javaFlags } from '../harness/java-programs';
import { E2E_ROOT, removeTemporaryDirectory, temporaryDirectory } from '../harness/paths';
import { mustRun } from '../harness/run-command';
import { Sandbox } from '../harness/sandbox';
import { shellSectionsOf } from '../harness/shell-sections';
import { interopSuite } from '../support/interop-suite';

const SECTIONS = shellSectionsOf('docs/deployment/controller-mode.md');
const MACHINES = [1, 2, 3];
// Each machine has its own network and process ids, so that `mqshutdown` finds only its servers.
const TOPOLOGY = `
  set -e; rm -rf machines
  ip link add lan type bridge; ip link set lan up
  for n in ${MACHINES.join(' ')}; do
    mkdir -p machines/$n
    unshare --net --pid --fork --mount-proc sh -c "touch machines/$n/up; sleep infinity; exit" >/dev/null 2>&1 &
    until [ -e machines/$n/up ]; do sleep 0.1; done
    init=$(pgrep -P $!); echo $init >machines/$n/init
    ip link add to-$n master lan up type veth peer name eth0 netns $init
    nsenter -t $init -n sh -ec "ip link set lo up; ip link set eth0 up; ip addr add 10.0.0.$n/24 dev eth0"
  done`;

const quoted = (text: string): string => `'${text.replaceAll("'", `'\\''`)}'`;

it('covers every section of the page that has commands', () => {
  const source = readFileSync(__filename, 'utf8');
  expect([...SECTIONS].filter(([heading, commands]) => commands && !source.includes(`'${heading}'`))).toEqual([]);
});

/** Three machines that run the page's blocks where the comment in their first line says. */
class Machines {
  /** The machine of the master, or of the former one once it has been stopped. */
  master = 1;
  /** Commands that each shell runs first. */
  profile = '';

  /** @param directory has the distribution, and the machines' home directories */
  constructor(
    readonly sandbox: Sandbox,
    private readonly directory: string,
  ) {}

  async run(machine: number, commands: string): Promise<string> {
    const prepare = SECTIONS.get('Prepare the machines')!
      .replace(/^ID=.*/m, `ID=n${machine} IP=10.0.0.${machine}`)
      .replace('/opt', this.directory);
    const home = join(this.directory, `machines/${machine}`);
    const script = quoted(`set -e; export HOME=${quoted(home)}\n${this.profile}\n${prepare}${commands}`);
    const { code, stdout, stderr } = await this.sandbox.run(
      `nsenter -t $(cat machines/${machine}/init) -n -p -m sh -c ${script}`,
    );
    if (code !== 0) throw new Error(`exit code ${code} on machine ${machine}:\n${commands}\n${stdout}${stderr}`);
    return stdout + stderr;
  }

  /** Runs the blocks of a section from `start` to before `end`. @returns their output */
  async follow(heading: string, start = 0, end?: number): Promise<string> {
    const others = MACHINES.filter((machine) => machine !== this.master);
    const places: Record<string, number[]> = {
      'every machine': MACHINES,
      'any machine': others.slice(-1),
      'each application machine': others.slice(-1),
      "the master's machine": [this.master],
      "the former master's machine": [this.master],
      'the other machines': others,
    };
    let output = '';
    const blocks = SECTIONS.get(heading)!.split(/^(?=# On )/m);
    for (const block of blocks.slice(start, end)) {
      for (const machine of places[/^# On (.*)/.exec(block)![1]!]!) output += await this.run(machine, block);
    }
    return output;
  }

  until(command: string, expected: RegExp): Promise<unknown> {
    const probe = async () => {
      expect(await this.run(3, command)).toMatch(expected);
      return true;
    };
    return eventually(15_000, command, probe, 2000);
  }

  /** @param pattern must not match itself, because it is in the command line of the waiting shell */
  async exited(machine: number, pattern: string): Promise<void> {
    await this.run(machine, `while pgrep -f '${pattern}'; do sleep 1; done`);
  }

  expectSwitched(output: string, cause: string): void {
    expect(output).toMatch(new RegExp(`MasterAddr\\s+10\\.0\\.0\\.[^${this.master}]:10911[^]*SEND_OK[^]*${cause}`));
    for (const body of ['before', 'after']) expect(output).toContain(`BODY: ${body}`);
  }
}

/** The directory with the distribution, which the first test builds. */
let distribution: Promise<string> | undefined;
afterAll(() => distribution?.then(removeTemporaryDirectory));

async function buildDistribution(): Promise<string> {
  const directory = await temporaryDirectory('controller-mode');
  const build = [join(E2E_ROOT, '../tools/distribution/build.mjs'), '--out', directory, '--skip-packages'];
  await mustRun(process.execPath, build, { limitMs: 60_000 });
  return directory;
}

/** Declares the hooks that give each test new machines with the page's configuration files. */
function useMachines(): () => Machines {
  let machines: Machines;
  beforeEach(async () => {
    distribution ??= buildDistribution();
    const directory = await distribution;
    machines = new Machines(await Sandbox.open(directory), directory);
    expect(await machines.sandbox.run(TOPOLOGY)).toMatchObject({ code: 0, stderr: '' });
    await machines.follow('Write the configuration');
  });
  afterEach(() => machines.sandbox.close());
  return () => machines;
}

interopSuite('automatic master/slave switching on three machines', ['namespaces', 'haproxy'], () => {
  const current = useMachines();

  async function deploy(controllers: string): Promise<Machines> {
    const machines = current();
    await machines.follow(controllers);
    const output = await machines.follow('Start the brokers');
    expect(output).toMatch(/3 controllers.*: 0 problems[^]*SEND_OK/);
    machines.master = Number(/MasterAddr\s+10\.0\.0\.(\d):10911/.exec(output)?.[1]);
    return machines;
  }

  it('with standalone controllers: a stopped master is replaced, and rejoins', async () => {
    const machines = await deploy('Or start standalone controllers');
    machines.expectSwitched(await machines.follow('Switch the master', 0, 2), 'master-stopped');
    await machines.exited(machines.master, 'mqbroke[r]/dist');
    await machines.follow('Switch the master', 2);
  });

  it("with embedded controllers: the master's machine fails, and proxies keep their address", async () => {
    const machines = await deploy('Start embedded controllers');
    const { master, sandbox } = machines;
    const expectProxied = (output: string): void => {
      expect(output).toContain('SEND_OK');
      expect(new Set(output.slice(output.indexOf('brokerAddrs')).match(/[\d.]{7,}:\d+/g))).toEqual(
        new Set(['127.0.0.1:9800']),
      );
    };
    expectProxied(await machines.follow('Hide machine failures behind proxies'));
    await sandbox.run(`ip link set to-${master} down; kill -9 $(cat machines/${master}/init)`);
    machines.expectSwitched(await machines.follow('Switch the master', 1, 2), 'master-(unresponsive|lost)');
    expectProxied(await machines.follow('Hide machine failures behind proxies', 2));
  });
});

interopSuite('upgrades to controller mode', ['namespaces', 'jdk', 'maven'], () => {
  const current = useMachines();
  const JVM = 'BrokerStartu[p]';

  async function startJava(machine: number, keys: string): Promise<void> {
    await current().run(
      machine,
      `{ grep -E '^(broker|namesrv|store|auth|inner)' broker.conf; printf '%s\\n' ${keys}; } >old.conf
      export ROCKETMQ_HOME=$PWD CLASSPATH='${await javaClassPath('server-5.5.0')}'
      java ${javaFlags('$PWD', '512m').join(' ')} org.apache.rocketmq.broker.BrokerStartup -c old.conf >old.out 2>&1 &`,
    );
  }

  async function fill(): Promise<void> {
    await current().until('mqadmin updateTopic -c DefaultCluster -t Orders -r 5 -w 5', /success/);
    await current().run(3, 'mqadmin updateSubGroup -c DefaultCluster -g billing');
    await current().run(3, 'mqadmin createUser -b 10.0.0.1:10911 -u shop -p shop-secret');
    await current().run(3, 'mqadmin createAcl -b 10.0.0.1:10911 -s User:shop -r Topic:Orders -a Pub -d Allow');
    await current().until('mqadmin sendMessage -t Orders -p old', /SEND_OK/);
    // `exportUsers` asks for the status, and a new JVM on a busy machine can be too slow the first time.
    await current().until('mqadmin brokerStatus -b 10.0.0.1:10911', /commitLogMaxOffset/);
  }

  async function stopJava(machine: number): Promise<void> {
    await current().run(machine, `pkill -f '${JVM}'`);
    await current().exited(machine, JVM);
  }

  /** Switches the master, so that the checks show what the slaves have copied. @returns the topic's messages */
  async function afterSwitch(): Promise<string> {
    const machines = current();
    await machines.run(3, 'wait_in_sync 3');
    await machines.until('mqadmin sendMessage -t Orders -p before', /SEND_OK/);
    const output = await machines.follow('Switch the master', 0, 2);
    machines.expectSwitched(output, 'master-stopped');
    expect(await machines.run(3, 'mqadmin topicRoute -t Orders')).toMatch(/"writeQueueNums": ?5/);
    expect(await machines.run(3, 'mqadmin getConsumerConfig -g billing')).toMatch(/groupName.*billing/);
    await machines.until('mqadmin sendMessage -t Orders -p own --accessKey shop --secretKey shop-secret', /SEND_OK/);
    return output;
  }

  beforeEach(async () => {
    current().profile = CLUSTER_CREDENTIALS;
    for (const machine of MACHINES) await current().run(machine, `echo '${JAVA_ACL_KEYS}' >>broker.conf`);
    await current().follow('Start embedded controllers');
  });

  it('from a Java master and slave: messages and users are kept', async () => {
    await startJava(1, 'brokerId=0 brokerRole=ASYNC_MASTER');
    await startJava(2, 'brokerId=1 brokerRole=SLAVE');
    await fill();
    await current().follow('Upgrade from master-slave', 0, 1);
    const aligned = async () => / (\d+)\n.* \1\n/.test(await current().follow('Upgrade from master-slave', 1, 2));
    await eventually(15_000, 'the offsets are equal', aligned, 2000);
    for (const machine of [1, 2]) await stopJava(machine);
    await current().follow('Upgrade from master-slave', 2);
    expect(await afterSwitch()).toContain('BODY: old');
  });

  it('from DLedger: topics, groups and users are kept', async () => {
    await startJava(1, 'enableDLegerCommitLog=true dLegerGroup=a dLegerPeers=n0-10.0.0.1:40911 dLegerSelfId=n0');
    for (const machine of [2, 3]) await current().run(machine, 'mkdir store');
    await fill();
    expect(await current().follow('Upgrade from DLedger', 0, 1)).toContain('Diff Total: 0');
    await stopJava(1);
    await current().follow('Upgrade from DLedger', 1);
    expect(await afterSwitch()).not.toContain('BODY: old');
  });
});
