import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { eventually } from '../../harness/deadline';
import { MACHINES, SECTIONS, useMachines, type GuideMachines } from '../../harness/jest/guide-machines';
import { CLUSTER_CREDENTIALS, JAVA_ACL_KEYS } from '../../harness/java-acl';
import { javaClassPath, javaFlags } from '../../harness/java-programs';
import { interopSuite } from '../../harness/jest/interop-suite';

it('covers every section of the page that has commands', () => {
  const files = [__filename, join(__dirname, '../../harness/jest/guide-machines.ts')];
  const source = files.map((file) => readFileSync(file, 'utf8')).join();
  expect([...SECTIONS].filter(([heading, commands]) => commands && !source.includes(`'${heading}'`))).toEqual([]);
});

interopSuite('automatic master/slave switching on three machines', ['namespaces', 'haproxy'], () => {
  const current = useMachines();

  async function deploy(controllers: string): Promise<GuideMachines> {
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
      export ROCKETMQ_HOME=$PWD CLASSPATH='${await javaClassPath('server-5.5.1')}'
      java ${javaFlags('$PWD', '512m').join(' ')} org.apache.rocketmq.broker.BrokerStartup -c old.conf >old.out 2>&1 &`,
    );
  }

  async function fill(): Promise<void> {
    await current().until('mqadmin updateTopic -c DefaultCluster -t Orders -r 5 -w 5', /success/);
    await current().run(3, 'mqadmin updateSubGroup -c DefaultCluster -g billing');
    await current().run(3, 'mqadmin createUser -b 10.0.0.1:10911 -u shop -p shop-secret');
    await current().run(3, 'mqadmin createAcl -b 10.0.0.1:10911 -s User:shop -r Topic:Orders -a Pub -d Allow');
    await current().until('mqadmin sendMessage -t Orders -p old', /SEND_OK/);
  }

  /** `exportUsers` asks for the broker's status, which a JVM on a busy machine may not compute within the timeout. */
  const saveUsers = (heading: string): Promise<string> =>
    eventually(30_000, 'the users are saved', () => current().follow(heading, 0, 1), 2000);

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
    // Step 4 of "Before an upgrade".
    const configure = `echo '${JAVA_ACL_KEYS}' >>broker.conf; grep ^innerClient broker.conf >>controller.conf`;
    for (const machine of MACHINES) await current().run(machine, configure);
    await current().follow('Start embedded controllers');
  });

  it('from a Java master and slave: messages and users are kept', async () => {
    await startJava(1, 'brokerId=0 brokerRole=ASYNC_MASTER');
    await startJava(2, 'brokerId=1 brokerRole=SLAVE');
    await fill();
    await saveUsers('Upgrade from master-slave');
    const aligned = async () => / (\d+)\n.* \1\n/.test(await current().follow('Upgrade from master-slave', 1, 2));
    await eventually(30_000, 'the offsets are equal', aligned, 2000);
    for (const machine of [1, 2]) await stopJava(machine);
    await current().follow('Upgrade from master-slave', 2);
    expect(await afterSwitch()).toContain('BODY: old');
  });

  it('from DLedger: topics, groups and users are kept', async () => {
    await startJava(1, 'enableDLegerCommitLog=true dLegerGroup=a dLegerPeers=n0-10.0.0.1:40911 dLegerSelfId=n0');
    for (const machine of [2, 3]) await current().run(machine, 'mkdir store');
    await fill();
    expect(await saveUsers('Upgrade from DLedger')).toContain('Diff Total: 0');
    await stopJava(1);
    await current().follow('Upgrade from DLedger', 1);
    expect(await afterSwitch()).not.toContain('BODY: old');
  });
});
