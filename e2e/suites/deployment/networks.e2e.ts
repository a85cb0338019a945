import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { eventually } from '../../harness/deadline';
import { E2E_ROOT, removeTemporaryDirectory, temporaryDirectory } from '../../harness/paths';
import { Sandbox } from '../../harness/sandbox';
import { interopSuite } from '../../harness/jest/interop-suite';

// Servers share only an IPv6 network. Brokers advertise IPv4 addresses to which only the client has a route.
const TOPOLOGY = `
  mount -t tmpfs none /run; mount --bind hosts /etc/hosts
  ip link add lan type bridge; ip link set lan up
  ip addr add fd00::ff/64 dev lan nodad; ip addr add 203.0.113.254/24 dev lan
  for m in c1 c2 c3 b1 b2; do
    ip netns add $m; ip link add to-$m master lan up type veth peer name eth0 netns $m
    ip -n $m link set lo up; ip -n $m link set eth0 up; ip -n $m addr add fd00::$m/64 dev eth0 nodad
  done
  for i in 1 2; do ip -n b$i addr add 203.0.113.$i peer 203.0.113.254 dev eth0; done`;
const HOSTS = `127.0.0.1 localhost
fd00::c1 control.test
fd00::c2 control.test
fd00::c3 control.test
fd00::b1 b1.internal.test
fd00::b2 b2.internal.test
203.0.113.1 b1.public.test
203.0.113.2 b2.public.test
`;
const program = (name: string): string => `node "${join(E2E_ROOT, '../packages', name, 'dist/cli.js')}"`;
const ADMIN = program('mqadmin');
const SYNC_STATE = `${ADMIN} getSyncStateSet -a control.test:9877 -b broker-a`;

interopSuite('host names, IPv6 and unreachable advertised addresses', ['namespaces'], () => {
  let directory: string;
  let sandbox: Sandbox;

  const run = async (script: string) =>
    expect(await sandbox.run(`set -e; ${script}`)).toMatchObject({ code: 0, stderr: '' });
  const until = (command: string, expected: RegExp): Promise<RegExpExecArray> =>
    eventually(
      5000,
      command,
      async () => {
        const { stdout, stderr } = await sandbox.run(command);
        expect(stdout + stderr).toMatch(expected);
        return expected.exec(stdout + stderr)!;
      },
      1000,
    );
  const start = (machine: string, name: string, keys: object): Promise<void> => {
    writeFileSync(
      join(directory, `${machine}.conf`),
      Object.entries(keys)
        .map((pair) => pair.join('='))
        .join('\n'),
    );
    return run(
      `HOME=$HOME/${machine} ip netns exec ${machine} ${program(name)} -c ${machine}.conf >>${machine}.log 2>&1 &`,
    );
  };
  const startBroker = (machine: string): Promise<void> =>
    start(machine, 'mqbroker', {
      brokerName: 'broker-a',
      brokerIP1: `${machine}.public.test`,
      brokerIP2: `${machine}.internal.test`,
      // The client has a public address outside of the broker's subnets.
      bindAddress: '0.0.0.0',
      namesrvAddr: 'control.test:9876',
      fetchNameSrvAddrByDnsLookup: true,
      enableControllerMode: true,
      controllerAddr: 'control.test:9877',
      allAckInSyncStateSet: true,
      mappedFileSizeCommitLog: 8 << 20,
      operatorPort: 8000,
    });

  beforeAll(async () => {
    directory = await temporaryDirectory('networks');
    writeFileSync(join(directory, 'hosts'), HOSTS);
    sandbox = await Sandbox.open(directory);
    await run(TOPOLOGY);
  });
  afterAll(async () => {
    await sandbox.close();
    await removeTemporaryDirectory(directory);
  });

  it('a group replicates, fails over, and takes the old master back at a new IP address', async () => {
    const controllers = ['c1', 'c2', 'c3'];
    const controllerDLegerPeers = controllers.map((id) => `${id}-[fd00::${id}]:9877`).join(';');
    for (const id of controllers) {
      await start(id, 'mqnamesrv', {
        enableControllerInNamesrv: true,
        controllerDLegerPeers,
        controllerDLegerSelfId: id,
      });
    }
    for (const machine of ['b1', 'b2']) await startBroker(machine);
    const [, master = ''] = await until(SYNC_STATE, /MasterAddr\s+(b\d)\.public[^]*SyncStateSetNums\s+2/);
    await until(`${ADMIN} sendMessage -n '[fd00::c1]:9876' -t Orders -p before`, /SEND_OK/);
    await until(`node -e "fetch('http://[fd00::b1]:8000/readyz').then((r) => console.log(r.status))"`, /^200/);

    await run(`kill -9 $(ip netns pids ${master})`);
    await until(SYNC_STATE, new RegExp(`MasterAddr\\s+(?!${master})b\\d[^]*SyncStateSetNums\\s+1`));
    await run(
      `ip -n ${master} addr del fd00::${master}/64 dev eth0; ip -n ${master} addr add fd00::99/64 dev eth0 nodad`,
    );
    writeFileSync(join(directory, 'hosts'), HOSTS.replace(`fd00::${master}`, 'fd00::99'));
    await startBroker(master);
    await until(SYNC_STATE, /SyncStateSetNums\s+2/);
    await until(`${ADMIN} sendMessage -n fd00::c2:9876 -t Orders -p after`, /SEND_OK/);
    await until(`${ADMIN} printMsg -n '[fd00::c3]:9876' -t Orders`, /before[^]*after|after[^]*before/);
  });
});
