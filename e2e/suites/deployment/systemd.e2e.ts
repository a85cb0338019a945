import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { ReplicaGroup } from '@batonmq/admin';
import { eventually } from '../../harness/deadline';
import { interopSuite } from '../../harness/jest/interop-suite';
import { E2E_ROOT, removeTemporaryDirectory, temporaryDirectory } from '../../harness/paths';
import { shellBlocksOf, shellSectionsOf } from '../../harness/shell-sections';
import { MACHINES, SystemdMachines } from './support/systemd-machines';

const PAGE = shellBlocksOf('docs/deployment/systemd.md');
const GUIDE = shellSectionsOf('docs/deployment/controller-mode.md');
const MANUAL = new Map([
  ...shellSectionsOf('docs/operations/troubleshooting.md'),
  ...shellSectionsOf('docs/operations/manual.md'),
]);
const textOf = (path: string): string => readFileSync(join(E2E_ROOT, '..', path), 'utf8');
const { version: VERSION } = JSON.parse(textOf('packages/mqbroker/package.json')) as { version: string };
const LIMIT_MS = 15_000;

const block = (heading: string, index = 0): string => PAGE.get(heading)![index]!;
const prepare = (machine: string): string =>
  GUIDE.get('Prepare the machines')!.replace(/^ID=.*/m, `ID=n${machine} IP=10.0.0.${machine}`);

/** What the manual tells its readers to replace. Its `n0` to `n2` are links to the machines of the replicas 1 to 3. */
const SERVICE_MANAGER = `
  export PATH="$PWD/dist/batonmq/bin:$PATH" NAMESRV_ADDR='10.0.0.1:9876;10.0.0.2:9876;10.0.0.3:9876'
  CONTROLLERS='10.0.0.1:9878;10.0.0.2:9878;10.0.0.3:9878'
  unit() { case $1 in broker-*) echo batonmq-broker ;; controller-*) echo batonmq-namesrv ;; esac; }
  start() { on "\${2#*-}" "systemctl start $(unit "$2")"; }
  stop() { on "\${1#*-}" "systemctl stop $(unit "$1")"; }
`;

// Each test continues with the cluster of the last.
interopSuite('the systemd page', ['namespaces', 'systemd', 'cgroup2'], () => {
  let directory: string;
  let machines: SystemdMachines;
  /** The machines of the first three replicas, by ascending id. */
  let replicas: string[];
  const sent: string[] = [];

  const operate = (commands: string) => machines.operate(MANUAL.get('Shell setup') + SERVICE_MANAGER + commands);
  const journalOf = (machine: string, unit: string) => machines.run(machine, `journalctl -o cat -u batonmq-${unit}`);
  const machineAt = (address: string): string => /(\d):\d+$/.exec(address)![1]!;

  async function group(): Promise<ReplicaGroup> {
    const json = await operate('mqadmin getSyncStateSet -a "$CONTROLLERS" -b broker-a --json');
    return (JSON.parse(json) as Record<string, ReplicaGroup>)['broker-a']!;
  }

  /** Puts this cluster's addresses and paths into a procedure of the manual. */
  function procedure(heading: string): string {
    const addresses = replicas.map((machine) => `10.0.0.${machine}:10911`);
    return MANUAL.get(heading)!
      .replaceAll('127.0.0.1:$port', '$port')
      .replaceAll('30911 30921', addresses.join(' '))
      .replaceAll(/127\.0\.0\.1:309(\d)1/g, (_, number: string) => addresses[Number(number) - 1]!)
      .replaceAll(/\$DATA\/broker-(\$n|n\d)/g, 'machines/$1/root/var/lib/batonmq/store')
      .replaceAll(/\$DATA\/controller-(\$n|n\d)/g, 'machines/$1/root/var/lib/batonmq/controller');
  }

  async function expectService(): Promise<void> {
    await operate('wait_in_sync 3');
    expect(await machines.run('1', block('Check the cluster'))).toMatch(/3 controllers, 1 replica group.* 0 problems/);
    sent.push(`order-${sent.length}`);
    expect(await operate(`mqadmin sendMessage -t Orders -p ${sent.at(-1)}`)).toContain('SEND_OK');
    expect(new Set((await operate('mqadmin printMsg -t Orders')).match(/order-\d+/g))).toEqual(new Set(sent));
  }

  async function untilLogged(machine: string, unit: string, expected: RegExp): Promise<void> {
    const isLogged = async () => expected.test(await journalOf(machine, unit));
    await eventually(LIMIT_MS, `${unit} logs ${expected}`, isLogged, 500);
  }

  beforeAll(async () => {
    directory = await temporaryDirectory('systemd');
    machines = await SystemdMachines.open(directory);
    await machines.start();
  });
  afterAll(async () => {
    await machines.close();
    await removeTemporaryDirectory(directory);
  });

  it("installs a working cluster from the guide's files, also with a strict umask", async () => {
    for (const machine of MACHINES) {
      const unpack = `umask 077; cd /dist; VERSION=${VERSION}\n${block('Install', 0)}`;
      await machines.run(
        machine,
        unpack + prepare(machine) + GUIDE.get('Write the configuration') + block('Install', 1),
      );
    }
    expect(await machines.run('3', block('Check the cluster'))).toContain(' 0 problems');
    await operate('mqadmin updateTopic -c DefaultCluster -t Orders');
    await expectService();

    const { inSync } = await group();
    replicas = [...inSync].sort((a, b) => a.brokerId - b.brokerId).map(({ brokerAddress }) => machineAt(brokerAddress));
    await operate(replicas.map((machine, index) => `ln -s ${machine} machines/n${index}`).join('\n'));
    expect(await machines.run('1', 'find /var/lib/batonmq -mindepth 1 ! -type l -perm /o=rwx')).toBe('');
    expect(await machines.run('1', 'systemd-analyze verify --man=no /etc/systemd/system/batonmq-*.service')).toBe('');
  });

  it('leaves a unit failed for a wrong value, and repeats a start until its certificate is there', async () => {
    const configure = (lines: string) => `printf '${lines}' >/etc/batonmq/proxy.conf; systemctl start batonmq-proxy`;
    await machines.run('1', configure('namesrvAddr=127.0.0.1:9876\\ngrpcServerPort=many\\n'));
    await eventually(LIMIT_MS, 'a failed unit', () => machines.run('1', 'systemctl is-failed batonmq-proxy'), 500);
    expect(await machines.run('1', 'systemctl status batonmq-proxy || true')).toMatch(/grpcServerPort.*many/);
    expect(await machines.run('1', 'systemctl show -P NRestarts batonmq-proxy')).toBe('0\n');

    const tls = 'tls.server.certPath=/etc/batonmq/tls/cert\\ntls.server.keyPath=/etc/batonmq/tls/key\\n';
    await machines.run('1', configure(`namesrvAddr=127.0.0.1:9876\\n${tls}`));
    await untilLogged('1', 'proxy', /there is no file[^]*there is no file/);
    const issue = `
      mkdir issued; touch openssl.cnf
      openssl req -config openssl.cnf -x509 -newkey rsa:2048 -nodes -subj /CN=proxy -keyout issued/key -out issued/cert
      chgrp rocketmq issued/*; chmod 640 issued/*; mv issued /etc/batonmq/tls`;
    await machines.run('1', issue);
    await untilLogged('1', 'proxy', /startup successfully/);
    expect(await machines.run('1', 'systemctl stop batonmq-proxy; systemctl show -P Result batonmq-proxy')).toBe(
      'success\n',
    );
  });

  it('runs a standalone controller', async () => {
    const keys = 'controllerDLegerGroup=own\\ncontrollerDLegerPeers=n0-127.0.0.1:9868\\ncontrollerDLegerSelfId=n0\\n';
    await machines.run('1', `printf '${keys}' >/etc/batonmq/controller.conf; systemctl start batonmq-controller`);
    await untilLogged('1', 'controller', /boot success/);
    const stop = 'systemctl stop batonmq-controller; systemctl show -P Result batonmq-controller';
    expect(await machines.run('1', stop)).toBe('success\n');
  });

  it("hands over before a reboot of the master's machine, and comes back", async () => {
    const master = machineAt((await group()).masterAddress!);
    await machines.reboot(master);
    const shutdown = await machines.run(master, "journalctl -o cat -b -1 -u 'batonmq-*' -u init.scope");
    expect(shutdown).toMatch(/leadership transferred[^]*Stopped .*BatonMQ broker[^]*Stopping .*BatonMQ name server/);
    await expectService();
    expect(machineAt((await group()).masterAddress!)).not.toBe(master);
  });

  it('upgrades one machine at a time', async () => {
    const unpack = block('Install').split('\n').slice(0, 2).join('\n');
    await operate(`tar -czf dist/batonmq-next.tar.gz -C dist --transform 's/^batonmq/batonmq-next/S' batonmq`);
    for (const machine of MACHINES) {
      const restart = block('Restart and upgrade').replace('10.0.0.1', `10.0.0.${machine}`);
      await machines.run(machine, `cd /dist; VERSION=next\n${unpack}\nsystemctl restart batonmq-namesrv`);
      await eventually(LIMIT_MS, 'a safe restart', () => machines.run(machine, prepare(machine) + restart), 1000);
      await operate('wait_in_sync 3');
    }
    await expectService();
    for (const machine of MACHINES) {
      const programs = await machines.run(machine, 'ps -u rocketmq -o args=');
      expect(new Set(programs.match(/\/opt\/[^/]*/g))).toEqual(new Set(['/opt/batonmq-next']));
    }
  });

  it('changes a live key until the next restart, and for good in the file', async () => {
    expect(await operate(procedure('Full disk'))).toMatch(/a restart undoes this change.*\/etc\/batonmq\/broker.conf/);
    const retention = `mqadmin getBrokerConfig -b 10.0.0.${replicas[1]}:10911`;
    const isSet = /^fileReservedTime *= *24$/m;
    expect(await operate(retention)).toMatch(isSet);
    await operate('stop broker-n1; start mqbroker broker-n1');
    expect(await eventually(LIMIT_MS, 'the restarted broker', () => operate(retention), 1000)).not.toMatch(
      /^fileReservedTime/m,
    );

    for (const machine of MACHINES) await machines.run(machine, 'echo fileReservedTime=24 >>/etc/batonmq/broker.conf');
    await operate('stop broker-n1; start mqbroker broker-n1');
    expect(await eventually(LIMIT_MS, 'the restarted broker', () => operate(retention), 1000)).toMatch(isSet);
    await expectService();
  });

  it("verifies a stopped store as the broker's user, and refuses root", async () => {
    const verify = block('Commands for a stopped store');
    await operate('stop broker-n1');
    await expect(machines.run('n1', verify.replace('runuser -u rocketmq --', ''))).rejects.toThrow(
      /runuser -u rocketmq/,
    );
    expect(await machines.run('n1', verify)).toMatch(/^.*\/var\/lib\/batonmq\/store[^]*no problem found/);
    await machines.run('n1', verify.replace('verifyStore', 'checkpointMetadata'));
    await operate('start mqbroker broker-n1');
    await expectService();
  });

  it('replaces a replica, backs up, restores, and recovers from a lost quorum', async () => {
    await operate(procedure('Replace a replica'));
    await expectService();

    await operate(procedure('Back up'));
    await operate(`${procedure('Restore')}start mqbroker broker-n2`);
    await expectService();

    await operate('for n in n1 n2; do stop controller-$n; rm -r machines/$n/root/var/lib/batonmq/controller; done');
    await operate(procedure('Lost controller quorum').replace('wait_in_sync 2', 'wait_in_sync 3'));
    await expectService();
  });

  it('creates a store on another disk', async () => {
    const [, override] = /```ini\n([^]*?)```/.exec(textOf('docs/deployment/systemd.md'))!;
    const move = `
      systemctl stop batonmq-broker
      install -d -o rocketmq /data/batonmq
      sed -i 's#=/var/lib/#=/data/#' /etc/batonmq/broker.conf
      mkdir /etc/systemd/system/batonmq-broker.service.d
      echo '${override}' >/etc/systemd/system/batonmq-broker.service.d/override.conf
      systemctl daemon-reload`;
    await machines.run('n2', move);
    await operate('wait_in_sync 2; mqadmin cleanBrokerMetadata -c DefaultCluster -bn broker-a -b 7');
    await operate('start mqbroker broker-n2');
    await expectService();
    expect(await machines.run('n2', 'ls /data/batonmq/store')).toContain('commitlog');
  });

  it('retires the group', async () => {
    // No group reads the topic, so it never drains.
    await operate('mqadmin giveUpMessages -b broker-a -t Orders');
    await operate(procedure('Retire a group').replace('stop broker-n1', 'stop broker-n2; stop broker-n1'));
    expect(await operate('replicas || true')).toContain('does not know the broker name');
  });
});
