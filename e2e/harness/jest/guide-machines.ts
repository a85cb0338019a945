import { join } from 'node:path';
import { shellQuoted } from '@batonmq/host/internals';
import { eventually } from '../deadline';
import { E2E_ROOT, removeTemporaryDirectory, temporaryDirectory } from '../paths';
import { mustRun } from '../run-command';
import { Sandbox } from '../sandbox';
import { shellSectionsOf } from '../shell-sections';
import type { TestProcess } from '../test-process';

/** The commands of the deployment guide, by heading. */
export const SECTIONS = shellSectionsOf('docs/deployment/controller-mode.md');
export const MACHINES = [1, 2, 3];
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

/** Three machines that run the guide's blocks where the comment in their first line says. */
export class GuideMachines {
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
    const { code, stdout, stderr } = await this.sandbox.run(this.on(machine, commands));
    if (code !== 0) throw new Error(`exit code ${code} on machine ${machine}:\n${commands}\n${stdout}${stderr}`);
    return stdout + stderr;
  }

  /** Starts a program that keeps running, and reads its standard input. */
  start(machine: number, commands: string): TestProcess {
    return this.sandbox.start(this.on(machine, commands));
  }

  private on(machine: number, commands: string): string {
    const prepare = SECTIONS.get('Prepare the machines')!
      .replace(/^ID=.*/m, `ID=n${machine} IP=10.0.0.${machine}`)
      .replace('/opt', this.directory);
    const home = join(this.directory, `machines/${machine}`);
    const script = shellQuoted(`set -e; export HOME=${shellQuoted(home)}\n${this.profile}\n${prepare}${commands}`);
    return `nsenter -t $(cat machines/${machine}/init) -n -p -m sh -c ${script}`;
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

/** Declares the hooks that give each test new machines with the guide's configuration files. */
export function useMachines(): () => GuideMachines {
  let machines: GuideMachines;
  beforeEach(async () => {
    distribution ??= buildDistribution();
    const directory = await distribution;
    machines = new GuideMachines(await Sandbox.open(directory), directory);
    expect(await machines.sandbox.run(TOPOLOGY)).toMatchObject({ code: 0, stderr: '' });
    await machines.follow('Write the configuration');
  });
  afterEach(() => machines.sandbox.close());
  return () => machines;
}
