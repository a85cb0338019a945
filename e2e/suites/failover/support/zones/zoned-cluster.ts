import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { eventually } from '../../../../harness/deadline';
import { LineProgram } from '../../../../harness/line-program';
import { E2E_ROOT } from '../../../../harness/paths';
import { mustRun } from '../../../../harness/run-command';
import { TestProcess, cliOf } from '../../../../harness/test-process';

export const ZONES = [1, 2, 3];
const GROUPS = ['broker-a', 'broker-b'];
/** The machine of the clients and their balancer, in a zone of its own. */
export const BALANCER = '10.0.0.1';
const DELAY_MS = 2;
const LIMIT_MS = 20_000;
const DEPLOY = join(E2E_ROOT, '../deploy');

/** A name server with a controller, a proxy, and a replica of each group. */
export const machinesOf = (zone: number): string[] => [1, 2, 3, 4].map((host) => `10.0.${zone}.${host}`);
export const zoneOf = (address: string): number => Number(address.split('.')[2]);

interface Group {
  readonly masterAddress?: string;
  readonly inSync: readonly unknown[];
}

/** Runs deploy/conf/zones and deploy/haproxy unchanged, with one network namespace per machine. */
export class ZonedCluster {
  private readonly network = new LineProgram({
    name: 'the network',
    command: 'setsid',
    args: [
      'python3',
      join(E2E_ROOT, 'programs/python/zone_network.py'),
      String(DELAY_MS),
      BALANCER,
      ...ZONES.flatMap(machinesOf),
    ],
  });
  private namespaces: Readonly<Record<string, string>> = {};
  private readonly children: TestProcess[] = [];

  constructor(private readonly directory: string) {}

  async start(): Promise<void> {
    this.namespaces = (await this.network.first('ready', LIMIT_MS))['namespaces'] as Record<string, string>;
    const server = (machine: string, program: string, ...keys: string[]): void => {
      const file = join(DEPLOY, 'conf/zones', `${program.slice(2)}.conf`);
      this.spawn(machine, [
        process.execPath,
        cliOf(program),
        '-c',
        file,
        ...keys.flatMap((key) => ['--property', key]),
      ]);
    };
    for (const zone of ZONES) {
      const [nameServer = '', proxy = '', ...brokers] = machinesOf(zone);
      server(nameServer, 'mqnamesrv', `controllerDLegerSelfId=n${zone}`);
      server(proxy, 'mqproxy');
      for (const [index, broker] of brokers.entries()) server(broker, 'mqbroker', `brokerName=${GROUPS[index]}`);
    }
    this.spawn(BALANCER, ['haproxy', '-db', '-f', join(DEPLOY, 'haproxy/haproxy.cfg')]);
    await this.untilInSync();
  }

  /** Drops all packets between these machines and the others, without closing connections. None: heals. */
  async cut(machines: readonly string[]): Promise<void> {
    await this.network.invoke(machines.join(' '), 'cut', LIMIT_MS);
  }

  /** Arguments of `nsenter` that run a command on a machine; in its own session, which Linux schedules separately. */
  on(machine: string, command: readonly string[]): string[] {
    return [`--net=${this.namespaces[machine]}`, 'setsid', ...command];
  }

  async mqadmin<T>(command: string): Promise<T> {
    const nameServers = ZONES.map((zone) => `${machinesOf(zone)[0]}:9876`).join(';');
    const args = this.on(BALANCER, [
      process.execPath,
      cliOf('mqadmin'),
      ...command.split(' '),
      '-n',
      nameServers,
      '--json',
    ]);
    return JSON.parse(await mustRun('nsenter', args, { limitMs: LIMIT_MS })) as T;
  }

  /** @returns the machine of each group's master */
  untilInSync(): Promise<string[]> {
    const masters = async (): Promise<string[] | false> => {
      const groups = await this.mqadmin<Record<string, Group>>('getSyncStateSet -c DefaultCluster');
      const found = GROUPS.flatMap((name) =>
        groups[name]?.inSync.length === ZONES.length ? (groups[name].masterAddress?.split(':')[0] ?? []) : [],
      );
      return found.length === GROUPS.length && found;
    };
    return eventually(LIMIT_MS, 'all replicas are in sync', masters, 2000);
  }

  async leaderZone(): Promise<number> {
    return zoneOf((await this.mqadmin<{ leaderAddress: string }>('getControllerMetaData')).leaderAddress);
  }

  /** How many client connections the balancer has to a zone's proxy. */
  async connectionsTo(zone: number): Promise<number> {
    const list = ['ss', '-Htn', 'state', 'established', 'dst', `${machinesOf(zone)[1]}:8080`];
    const lines = await mustRun('nsenter', this.on(BALANCER, list), { limitMs: LIMIT_MS });
    return lines.split('\n').filter(Boolean).length;
  }

  async stop(): Promise<void> {
    await Promise.all(this.children.map((child) => child.kill()));
    await this.network.stop();
  }

  /** In a PID namespace, so that a broker ends with its supervisor, and both with this process. */
  private spawn(machine: string, command: readonly string[]): void {
    const home = join(this.directory, machine);
    mkdirSync(home, { recursive: true });
    const env = { ...process.env, HOME: home, ROCKETMQ_ZONE: `zone-${zoneOf(machine)}` };
    const isolated = ['setpriv', '--pdeathsig', 'KILL', 'unshare', '--pid', '--mount-proc', '--kill-child', ...command];
    this.children.push(new TestProcess(['nsenter', ...this.on(machine, isolated)], { env, logFile: `${home}.log` }));
  }
}
