import { cpSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { eventually } from '../../harness/deadline';
import { javaClassPath, javaFlags } from '../../harness/java-programs';
import { E2E_ROOT, removeTemporaryDirectory, temporaryDirectory } from '../../harness/paths';
import { mustRun } from '../../harness/run-command';
import { Sandbox } from '../../harness/sandbox';
import { shellBlocksOf, shellSectionsOf } from '../../harness/shell-sections';
import { interopSuite } from '../../harness/jest/interop-suite';
import { proceduresUnderTraffic } from './operations-under-traffic';

const ROOT = join(E2E_ROOT, '..');
const SECTIONS = shellSectionsOf('docs/operations/manual.md');
const TROUBLESHOOTING = shellSectionsOf('docs/operations/troubleshooting.md');
const SEND = 'mqadmin sendMessage -t Orders -p';
const DOCTOR = 'mqadmin doctor -a "$CONTROLLERS" --grace-period 0';

it('covers every section of the operations manual that has commands', () => {
  const files = [__filename, join(__dirname, 'operations-under-traffic.ts')];
  const source = files.map((file) => readFileSync(file, 'utf8')).join();
  expect(
    [...SECTIONS.keys()].filter((heading) => SECTIONS.get(heading) !== '' && !source.includes(`'${heading}'`)),
  ).toEqual([]);
});

interopSuite('the operations manual, under traffic', ['namespaces'], proceduresUnderTraffic);

interopSuite('the operations manual', ['namespaces', 'jdk', 'maven'], () => {
  let directory: string;
  let sandbox: Sandbox;
  let sequence = 0;
  const sent: string[] = [];

  async function run(commands: string): Promise<string> {
    const { code, stdout, stderr } = await sandbox.run(
      `set -e; ROCKETMQ='${directory}/java'\n${SECTIONS.get('Shell setup')}${commands}`,
    );
    if (code !== 0) throw new Error(`exit code ${code}:\n${commands}\n${stdout}${stderr}`);
    return stdout + stderr;
  }

  function follow(heading: string): Promise<string> {
    return run(SECTIONS.get(heading) ?? TROUBLESHOOTING.get(heading)!);
  }

  const until = (command: string, expected: RegExp): Promise<boolean> =>
    eventually(
      15_000,
      command,
      async () => {
        expect(await run(`${command} || true`)).toMatch(expected);
        return true;
      },
      2000,
    );

  /** No group reads the topic, so it never drains. */
  async function giveUpOrders(): Promise<void> {
    const printed = await run(`mqadmin isDrained -b "$(replicas | awk '/MasterAddr/ { print $2 }')" || true`);
    await run(/^will be lost: the messages of Orders.*to give them up: (.*)$/m.exec(printed)![1]!);
  }

  /** @param tolerated ends the command that prints the messages */
  async function sendAndReadAll(tolerated = ''): Promise<void> {
    sent.push(`order-${++sequence}`);
    await until(`${SEND} ${sent.at(-1)}`, /SEND_OK/);
    expect(new Set((await run(`mqadmin printMsg -t Orders ${tolerated}`)).match(/order-\d+/g))).toEqual(new Set(sent));
  }

  async function followAndCheck(heading: string): Promise<void> {
    await follow(heading);
    expect(await follow('Check health')).toMatch(/3 controllers, 1 replica group.*: 0 problems/);
    await sendAndReadAll();
  }

  beforeAll(async () => {
    directory = await temporaryDirectory('operations');
    const build = [join(ROOT, 'tools/distribution/build.mjs'), '--out', directory, '--skip-packages'];
    await mustRun(process.execPath, build, { limitMs: 60_000 });
    // Maven has RocketMQ's classes, but not its start script.
    const java = join(directory, 'java');
    const command = `java ${javaFlags(java, '512m').join(' ')} org.apache.rocketmq.broker.BrokerStartup "$@"`;
    const script = `#!/bin/sh\nROCKETMQ_HOME='${java}' CLASSPATH='${await javaClassPath('server-5.5.1')}' ${command}\n`;
    mkdirSync(join(java, 'bin'), { recursive: true });
    writeFileSync(join(java, 'bin/mqbroker'), script, { mode: 0o755 });
  });
  beforeEach(async () => {
    sent.length = 0;
    // An earlier case has edited the files.
    cpSync(join(ROOT, 'deploy/conf'), join(directory, 'batonmq/conf'), { recursive: true });
    sandbox = await Sandbox.open(join(directory, 'batonmq'), { hasReadOnlyConfiguration: true });
    await run('rm -rf backup; mkdir -p data; mount -t tmpfs -o size=2g tmpfs data');
    // Java cannot detect its address if there is only a loopback interface.
    await run("printf 'brokerIP1=127.0.0.1\\nbrokerIP2=127.0.0.1\\n' >>$CONF/broker-n1.conf");
    await followAndCheck('Start the practice cluster');
  });
  afterEach(() => sandbox.close());
  afterAll(() => removeTemporaryDirectory(directory));

  it('restarts, adds and replaces replicas, backs up and restores', async () => {
    for (const heading of ['Restart the brokers', 'Add a replica', 'Replace a replica', 'Back up']) {
      await followAndCheck(heading);
    }
    // This one was sent after the backup.
    sent.pop();
    await followAndCheck('Restore');
  });

  it('recovers from a full disk and a lost quorum, and retires the group', async () => {
    await run('fallocate -l 100m data/filler; mount -o remount,size=$(($(du -sk data | cut -f1) * 100 / 95))k data');
    await until(DOCTOR, /30911 is 9\d % full/);
    expect(await follow('Full disk')).toContain('a restart undoes this change');
    await run('for n in n0 n1; do echo fileReservedTime=24 >>$CONF/broker-$n.conf; done');
    // Nothing has expired, so only a larger volume helps.
    await until(`${SEND} rejected`, /code 14/);
    await run('rm data/filler; mount -o remount,size=2g data');
    // Until sends succeed, doctor reports the failed ones for a minute, which is as long as its grace period.
    await until(`${DOCTOR} --probe`, /: 0 problems/);
    await followAndCheck('Full disk');

    await followAndCheck('Damaged disk');

    await run('mkdir backup; mqadmin saveControllerState -f backup/controllers.json --overwrite');
    await run('for n in n1 n2; do stop controller-$n; rm -r $DATA/controller-$n; done');
    await until(DOCTOR, /no controller is active; 1 of 3/);
    // Without the controllers, it cannot tell that no replica group is missing.
    await sendAndReadAll('|| true');
    await followAndCheck('Lost controller quorum');

    await giveUpOrders();
    await follow('Retire a group');
    await until('replicas', /does not know the broker name/);
  });

  it('makes a replica of a retiring group read-only again, and waits again', async () => {
    // The first wait for the producers is replaced with what a restart does to a replica with a read-only file.
    const undo = 'mqadmin updateBrokerConfig -b 127.0.0.1:30921 -k brokerPermission -v 6';
    const sleep = `sleep() { [ "$1" = 60 ] || return 0; echo waited; [ -n "$undone" ] || { undone=1; ${undo}; }; }`;
    const [drain] = shellBlocksOf('docs/operations/manual.md').get('Retire a group')!;
    await giveUpOrders();
    expect((await run(`${sleep}\n${drain}`)).match(/^waited$/gm)).toHaveLength(2);
    expect(await run('mqadmin getBrokerConfig -b 127.0.0.1:30921')).toMatch(/^brokerPermission *= *4$/m);
  });

  it('retires a group only when it owes nothing, and not because a query has failed', async () => {
    await run('mqadmin updateSubGroup -c DefaultCluster -g billing');
    await run('mqadmin resetOffsetByTime -g billing -t Orders -s 0');
    // The first query fails, and the second finds a backlog, which is given up during the next pause.
    const steps = `
      mqadmin() {
        if [ "$1" = isDrained ] && [ -z "$round" ]; then set -- isDrained -b 127.0.0.1:1; fi
        command mqadmin "$@"
      }
      sleep() {
        [ "$1" = 2 ] || return 0
        round=$((round + 1))
        [ $round != 2 ] || mqadmin deleteSubGroup -b "$(master)" -g billing -r true
      }`;
    const [drain] = shellBlocksOf('docs/operations/manual.md').get('Retire a group')!;
    const printed = await run(`${steps}\n${drain}`);
    expect(printed).toMatch(/^waiting for: 1 message of the group billing in Orders$[^]*is not drained[^]*is drained/m);
    expect(printed).toContain('127.0.0.1:1');
  });

  it('adds a group', async () => {
    await run('mqadmin updateSubGroup -c DefaultCluster -g billing');
    await run('mqadmin resetOffsetByTime -g billing -t Orders -s 0');
    await follow('Add a group');
    expect(await run('mqadmin getConsumerConfig -g billing')).toContain('DefaultCluster:broker-b');
    // The group has no consumers here, which is only a warning.
    await until(DOCTOR, /no member of the group billing is online.*: 0 problems\./s);
    await run('mqadmin deleteSubGroup -c DefaultCluster -g billing -r true');
    expect(await follow('Check health')).toMatch(/2 replica groups.*: 0 problems/);
    sent.push('order-0');
    await until(`${SEND} order-0 -b broker-b -i 0`, /broker-b.*SEND_OK/);
    await sendAndReadAll();
  });

  it('migrates to Java and back', async () => {
    await followAndCheck('Migrate to Java');
    await run('stop broker-n0; start mqbroker broker-n0; wait_in_sync 2');
    expect(await run('replicas')).toMatch(/MasterAddr\s+\S+:30921/);
    await sendAndReadAll();
    await followAndCheck('Migrate from Java');
  });
});
