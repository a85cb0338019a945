import { OPENED } from '../../harness/client-programs';
import { eventually } from '../../harness/deadline';
import { MACHINES, useMachines } from '../../harness/jest/guide-machines';
import { compiledPrograms, javaFlags } from '../../harness/java-programs';
import type { TestProcess } from '../../harness/test-process';
import { interopSuite } from '../../harness/jest/interop-suite';

const LIMIT_MS = 30_000;
const JVM = 'BrokerStartu[p]';
const MASTER = '10.0.0.1:10911';
const SLAVE = '10.0.0.2:10911';

/** The brokers trust each other by address, as is usual with ACL 1.0. */
const ACCOUNTS = `globalWhiteRemoteAddresses:
- 10.0.0.1
- 10.0.0.2
accounts:
- accessKey: operator
  secretKey: operator-secret
  admin: true
- accessKey: shop-user
  secretKey: shop-secret
  defaultTopicPerm: PUB|SUB
  defaultGroupPerm: SUB`;
/** Both releases check often, and keep a transaction open however long the upgrade takes. */
const KEYS = [
  'aclEnable=true',
  'transactionCheckInterval=2000',
  'transactionCheckMax=10000',
  'mappedFileSizeCommitLog=16777216',
  // Only BatonMQ gets this key. Under RocketMQ, the last level takes two hours, so its message waits for the upgrade.
  'messageDelayLevel=1s 5s 10s 30s 1m 2m 3m 4m 5m 6m 7m 8m 9m 10m 20m 30m 1h 1s',
];
const CREDENTIALS = 'innerClientAuthenticationCredentials={"accessKey":"cluster","secretKey":"cluster-secret"}';

const named = (prefix: string, count: number): string[] => Array.from({ length: count }, (_, n) => `${prefix}${n}`);
const append = (file: string, lines: readonly string[]): string => `cat >>${file} <<'EOF'\n${lines.join('\n')}\nEOF\n`;

/** The application, programs/java/server-4.9.7/batonmq/e2e/LegacyShop.java. */
class Shop {
  constructor(private readonly program: TestProcess) {}

  tell(command: string): void {
    this.program.child.stdin?.write(`${command}\n`);
  }

  /** @param more the rest of each command */
  async send(command: string, bodies: readonly string[], more = ''): Promise<void> {
    for (const body of bodies) this.tell(`${command} ${body} ${more}`);
    await this.reports('sent', bodies);
  }

  bodies(event: string): string[] {
    const lines = this.program.stdout.split('\n').slice(0, -1);
    const events = lines.map((line) => JSON.parse(line) as { event: string; body: string });
    return events.filter((one) => one.event === event).map(({ body }) => body);
  }

  async reports(event: string, bodies: readonly string[]): Promise<void> {
    const check = (): boolean => {
      const missing = bodies.filter((body) => !this.bodies(event).includes(body));
      if (missing.length === 0) return true;
      throw new Error(`${missing.join()} missing after: ${this.program.output.slice(-1500)}`);
    };
    await eventually(LIMIT_MS, `the event ${event}`, check, 500);
  }
}

interopSuite(
  "the deployment guide's upgrade of a RocketMQ 4.9.7 pair with ACL 1.0",
  ['namespaces', 'jdk', 'maven'],
  () => {
    const current = useMachines();

    /** The command that runs a class with RocketMQ 4.9.7, which is installed in `~/rocketmq`. */
    async function java(main: string): Promise<string> {
      const environment = `ROCKETMQ_HOME=$HOME/rocketmq CLASSPATH='${await compiledPrograms('server-4.9.7')}'`;
      return `${environment} java ${[...javaFlags('$HOME', '512m'), ...OPENED].join(' ')} ${main}`;
    }

    const oldAdmin = async (args: string): Promise<string> =>
      current().run(1, await java(`org.apache.rocketmq.tools.command.MQAdminStartup ${args}`));

    async function startOldPair(): Promise<void> {
      const machines = current();
      for (const machine of MACHINES) {
        await machines.run(
          machine,
          `mkdir -p ~/rocketmq/conf; ${append('~/rocketmq/conf/plain_acl.yml', [ACCOUNTS])}${append('broker.conf', KEYS)}
        for name in broker tools; do echo '<configuration/>' >~/rocketmq/conf/logback_$name.xml; done`,
        );
      }
      for (const [machine, role] of [
        [1, 'brokerId=0 brokerRole=ASYNC_MASTER'],
        [2, 'brokerId=1 brokerRole=SLAVE'],
      ] as const) {
        await machines.run(
          machine,
          `{ grep -E '^(broker|namesrv|store|acl|transaction|mapped)' broker.conf; printf '%s\\n' ${role}; } >old.conf
        ${await java('org.apache.rocketmq.broker.BrokerStartup -c old.conf')} >old.out 2>&1 &`,
        );
      }
      await machines.until('mqadmin clusterList', /10\.0\.0\.1:10911[^]*10\.0\.0\.2:10911/);
    }

    const createTopic = (topic: string): Promise<unknown> =>
      current().until(`mqadmin updateTopic -c DefaultCluster -t ${topic} -r 4 -w 4`, /success/);

    async function logsAreEqual(): Promise<void> {
      const areEqual = async () => / (\d+)\n.* \1\n/.test(await current().follow('Upgrade from master-slave', 1, 2));
      await eventually(LIMIT_MS, 'the offsets are equal', areEqual, 1000);
    }

    /** Leaves a backlog in a topic that was deleted before, and some of each kind of pending work. */
    async function useOldPair(shop: Shop): Promise<void> {
      await shop.send('send Orders', named('consumed', 8));
      await shop.send('send Orders', ['retry']);
      await shop.send('send Broken', ['poison']);
      await shop.send('open Orders', ['payment']);
      for (const topic of ['Returns', 'Gone']) await shop.send(`send ${topic}`, named(`deleted-${topic}`, 12));
      await logsAreEqual();

      for (const topic of ['Returns', 'Gone']) await oldAdmin(`deleteTopic -c DefaultCluster -t ${topic}`);
      await createTopic('Returns');
      await shop.send('send Returns', named('before', 2));
      await shop.reports('failed', ['retry', 'poison']);
      await shop.reports('checked', ['payment']);
      await current().until("mqadmin topicStatus -t '%DLQ%fragile'", /broker-a\s+0\s+0\s+1\s/);
      // Releases up to 4.9.1 have created dead-letter topics with this permission.
      await current().run(3, "mqadmin updateTopicPerm -c DefaultCluster -t '%DLQ%fragile' -p 2");
      await shop.send('send Orders', ['delayed'], '18');
    }

    async function checkOldPair(): Promise<void> {
      const report = await current().run(3, 'mqadmin doctor --grace-period 0 || true');
      expect(report).not.toMatch(/does not respond|could not check/);
      expect(report).toMatch(/Not checked: replication at 10\.0\.0\.1:10911/);
      expect(await current().run(3, `mqadmin isSafeToStop ${SLAVE}`)).toContain('can be stopped');
      expect(await current().run(3, `mqadmin isSafeToStop ${MASTER} || true`)).toContain('cannot fail over');
    }

    /** Steps 3 and 4 of "Before an upgrade", with what the check says before each. */
    async function prepareConfiguration(): Promise<void> {
      const machines = current();
      const check = (): Promise<string> =>
        machines.run(1, 'mqbroker -c broker.conf -p 2>&1 >/dev/null || echo refused');
      expect(await check()).toMatch(/plain_acl.yml[^]*refused/);
      for (const machine of MACHINES) await machines.run(machine, 'echo rocketmqHome=$HOME/rocketmq >>broker.conf');
      expect(await check()).toMatch(/^.*innerClientAuthenticationCredentials.*\n$/);
      for (const machine of MACHINES) await machines.run(machine, append('broker.conf', [CREDENTIALS]));
      expect(await check()).toBe('');
    }

    it('keeps messages, pending work and accounts, and deleted messages stay deleted after a failover', async () => {
      const machines = current();
      machines.profile = 'export MQADMIN_ACCESS_KEY=operator MQADMIN_SECRET_KEY=operator-secret';
      for (const machine of MACHINES) await machines.run(machine, append('controller.conf', [CREDENTIALS]));
      await machines.follow('Start embedded controllers');
      await startOldPair();
      for (const topic of ['Orders', 'Broken', 'Returns', 'Gone']) await createTopic(topic);
      const application = 'batonmq.e2e.LegacyShop "namesrv=$NAMESRV_ADDR" accessKey=shop-user secretKey=shop-secret';
      const shop = new Shop(machines.start(3, await java(application)));
      await useOldPair(shop);
      await checkOldPair();

      await prepareConfiguration();
      await machines.follow('Upgrade from master-slave', 0, 1);
      await logsAreEqual();
      for (const machine of [1, 2]) {
        await machines.run(machine, `pkill -f '${JVM}'`);
        await machines.exited(machine, JVM);
      }
      await machines.follow('Upgrade from master-slave', 2, 4);
      expect(await machines.follow('Upgrade from master-slave', 4)).toMatch(
        /1 message of the group fragile is in the dead-letter queue[^]*: 0 problems/,
      );
      expect(await oldAdmin('clusterList')).toMatch(/^(?![^]*Exception)[^]*10\.0\.0\.3:10911/);
      await shop.send('send Returns', named('after', 1));

      // Both the former slave and the replica that began empty must be fit to be master.
      const returns = async (): Promise<string[]> =>
        Array.from(
          (await machines.run(3, 'mqadmin printMsg -t Returns')).matchAll(/BODY: (\S+)/g),
          ([, body]) => body!,
        );
      for (const machine of [3, 2, 1]) {
        const replicas = await machines.run(3, 'wait_in_sync 3; replicas');
        const id = new RegExp(`brokerId=(\\d+), brokerAddress='10.0.0.${machine}:`).exec(replicas)?.[1];
        await machines.run(3, `mqadmin electMaster -a "$CONTROLLERS" -c DefaultCluster -bn broker-a -b ${id}`);
        await machines.until('mqadmin topicRoute -t Returns', new RegExp(`0"?: ?"10\\.0\\.0\\.${machine}:10911`));
        expect(new Set(await returns())).toEqual(new Set(['before0', 'before1', 'after0']));
        expect(await machines.run(3, 'mqadmin topicList')).not.toContain('Gone');
      }

      await machines.until('wait_in_sync 3; mqadmin sendMessage -t Orders -p before', /SEND_OK/);
      machines.expectSwitched(await machines.follow('Switch the master', 0, 2), 'master-stopped');
      shop.tell('release');
      await shop.reports('consumed', [...named('consumed', 8), 'retry', 'delayed', 'payment', 'before', 'after']);

      const redrive = 'mqadmin redriveDeadLetters -g fragile';
      expect(await machines.run(3, `${redrive} || true`)).toMatch(/updateTopicPerm -b \S+ -t '%DLQ%fragile' -p 6 -n /);
      await machines.run(3, "mqadmin updateTopicPerm -c DefaultCluster -t '%DLQ%fragile' -p 6");
      await machines.until(redrive, /redrove 1 dead letter/);
      await shop.reports('consumed', ['poison']);
    });
  },
);
