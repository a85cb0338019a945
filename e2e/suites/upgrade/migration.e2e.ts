import { join } from 'node:path';
import { eventually } from '../../harness/deadline';
import { E2E_ROOT, removeTemporaryDirectory, temporaryDirectory } from '../../harness/paths';
import { shellBlocksOf, shellSectionsOf } from '../../harness/shell-sections';
import { interopSuite } from '../../harness/jest/interop-suite';
import { JavaInstallation, PAIRS, type Pair, type Replica } from './support/java-installation';
import { ShopWorkload, TOPICS } from './support/shop-workload';

const MANUAL = shellSectionsOf('docs/operations/manual.md');
const IN_PLACE = shellBlocksOf('docs/deployment/controller-mode.md').get('Upgrade from master-slave')!;
const LIMIT_MS = 15_000;
/** The offsets of a group without consumers, which therefore must not change at all. */
const RESTING = 'Orders@archive';

/** The output of programs/node/cluster-tables.mjs. */
interface Tables {
  readonly values: object;
  readonly brokers: readonly {
    readonly users: readonly { readonly username: string }[];
    readonly policies: readonly string[];
    readonly topics: Readonly<Record<string, object>>;
    readonly groups: Readonly<Record<string, object>>;
    readonly offsets: Readonly<Record<string, Readonly<Record<string, number>>>>;
  }[];
}

const addressOf = ({ port }: Replica): string => `127.0.0.1:${port}`;

interopSuite(
  'a whole migration from RocketMQ 5.5.1 with ACL 2.0, by the manual',
  ['namespaces', 'jdk', 'maven'],
  () => {
    let directory: string;
    let site: JavaInstallation;
    let shop: ShopWorkload;

    beforeEach(async () => {
      directory = await temporaryDirectory('migration');
      site = await JavaInstallation.open(directory);
    });
    afterEach(async () => {
      await site.sandbox.close();
      await removeTemporaryDirectory(directory);
    });

    async function tablesOf(role: 'master' | 'slave'): Promise<Tables> {
      const program = join(E2E_ROOT, 'programs/node/cluster-tables.mjs');
      return JSON.parse(
        await site.run(`node '${program}' ${PAIRS.map((pair) => addressOf(pair[role])).join(' ')}`),
      ) as Tables;
    }

    /** Starts RocketMQ and the applications. @returns the masters' tables */
    async function inJava(hasControllers: boolean): Promise<Tables> {
      await site.start(hasControllers);
      shop = await ShopWorkload.start(site);
      await shop.everyStreamSends();
      await site.run(`
      mqadmin updateUser -c DefaultCluster -u admin -p second
      mqadmin createUser -c DefaultCluster -u former -p former-secret
      mqadmin updateUser -c DefaultCluster -u former -s disable
      mqadmin createAcl -c DefaultCluster -s User:shop -r 'Topic:Secret*' -a All -i 10.1.0.0/16 -d Deny
      mqadmin updateKvConfig -s team -k owner -v shop
      mqadmin updateSubGroup -c DefaultCluster -g archive
      mqadmin resetOffsetByTime -g archive -t Orders -s now`);
      const tables = await tablesOf('master');
      expect(tables.values).toEqual({
        ORDER_TOPIC_CONFIG: { Strict: 'broker-a:3;broker-b:3' },
        team: { owner: 'shop' },
      });
      for (const { users, policies, offsets } of tables.brokers) {
        expect(users.map(({ username }) => username)).toEqual(['admin', 'cluster', 'former', 'shop']);
        expect(policies).toContain('User:shop Custom Topic:Secret* All 10.1.0.0/16 Deny');
        expect(Math.max(...Object.values(offsets[RESTING]!))).toBeGreaterThan(0);
      }
      return tables;
    }

    async function expectPendingWork(): Promise<void> {
      await shop.everyStreamSends();
      expect(shop.groupsBehind()).toEqual(expect.arrayContaining(['reminders', 'workers', 'helpers', 'cashiers']));
    }

    function expectKept(before: Tables, after: Tables): void {
      expect(after.values).toEqual(before.values);
      for (const [index, old] of before.brokers.entries()) {
        const now = after.brokers[index]!;
        expect([now.users, now.policies, now.offsets[RESTING]]).toEqual([
          old.users,
          old.policies,
          old.offsets[RESTING],
        ]);
        for (const { topic, groups } of TOPICS) {
          expect(now.topics[topic]).toMatchObject(old.topics[topic]!);
          for (const group of groups) {
            expect(now.groups[group]).toMatchObject(old.groups[group]!);
            const key = `${topic}@${group}`;
            for (const [queueId, offset] of Object.entries(old.offsets[key] ?? {})) {
              expect(now.offsets[key]?.[queueId]).toBeGreaterThanOrEqual(offset);
            }
          }
        }
      }
    }

    async function expectAllArrived(before: Tables): Promise<void> {
      expect(await site.run('pgrep -a java || true')).toBe('');
      await shop.everyStreamSends();
      expect(shop.receivedBy('cashiers').size).toBe(0);
      await site.run('touch commit');
      await shop.expectNoLoss();
      for (const role of ['master', 'slave'] as const) expectKept(before, await tablesOf(role));
      await site.run('mqadmin deleteSubGroup -c DefaultCluster -g archive -r true');
      expect(await site.run(MANUAL.get('Check health')!)).toMatch(/2 replica groups.*: 0 problems/);
    }

    /** The commands of a section of the manual, which are written for the slave of its practice cluster. */
    function commandsFor(heading: string, replica: Replica, other: Replica): string {
      return MANUAL.get(heading)!
        .replaceAll('broker-n1', replica.name)
        .replaceAll(/309[12]1/g, (port) => String(port === '30921' ? replica.port : other.port));
    }

    async function upgradeInPlace(pair: Pair): Promise<void> {
      const { master, slave } = pair;
      const follow = (step: number, { name, port }: Replica): Promise<string> => {
        const commands = IN_PLACE[step]!.replace('10.0.0.1 10.0.0.2', `${addressOf(master)} ${addressOf(slave)}`)
          .replace('$ip:10911', '$ip')
          .replaceAll('10911', String(port))
          .replace('broker.conf', `conf/${name}.conf`)
          .replace('broker.out', `${name}.out`);
        return site.run(commands, pair);
      };
      await follow(0, master);
      await eventually(LIMIT_MS, 'the slave is not behind', async () => {
        const [ofMaster, ofSlave] = (await follow(1, master)).match(/\d+$/gm) ?? [];
        return Number(ofSlave) >= Number(ofMaster);
      });
      for (const { name } of [master, slave]) await site.stopJava(`${name}.conf`);
      site.configure(pair, true);
      await follow(2, master);
      await follow(3, slave);
      await site.run(`wait_in_sync 2; grep -r "data/${master.name}/config/users.*user database" logs`, pair);
    }

    /** Java's databases are stale by then. The former master is the slave now. */
    async function returnToJava({ master: first, slave: last }: Pair): Promise<void> {
      await site.run(`
      mqadmin deleteUser -c DefaultCluster -u former
      mqadmin updateUser -c DefaultCluster -u admin -p third
      mqadmin deleteAcl -c DefaultCluster -s User:shop -r 'Topic:Secret*'
      mqadmin createUser -c DefaultCluster -u later -p later-secret
      mqadmin createAcl -c DefaultCluster -s User:later -r Topic:Orders -a Pub -d Allow`);
      const { users, policies } = (await tablesOf('slave')).brokers[0]!;
      const commands = commandsFor('Migrate to Java', first, last);
      const stepForUsers = commands.indexOf('with_acl');
      await site.run(commands.slice(0, stepForUsers));
      expect(await site.run(`! mqadmin isSafeToStop ${addressOf(last)} 2>&1`)).toMatch(
        /^users: .*admin, former, later.*importUsers/,
      );
      await site.run(commands.slice(stepForUsers));
      await site.run(commandsFor('Migrate to Java', last, first));
      for (const role of ['master', 'slave'] as const) {
        expect((await tablesOf(role)).brokers[0]).toMatchObject({ users, policies });
      }
      await shop.everyStreamSends();
    }

    it('from master-slave', async () => {
      const before = await inJava(false);
      await site.replaceNameServer();
      for (const pair of PAIRS) {
        await expectPendingWork();
        await upgradeInPlace(pair);
      }
      await site.replaceProxy();
      await expectAllArrived(before);
    });

    it('from controller mode, and back for one group', async () => {
      const before = await inJava(true);
      const replace = (pair: Pair, replica: Replica, other: Replica): Promise<string> =>
        site.run(commandsFor('Migrate from Java', replica, other), pair);
      await Promise.all(PAIRS.map((pair) => replace(pair, pair.slave, pair.master)));
      await expectPendingWork();
      await Promise.all(PAIRS.map((pair) => replace(pair, pair.master, pair.slave)));
      await site.replaceNameServer();
      for (const pair of PAIRS) await site.run('wait_in_sync 2', pair);
      await site.replaceProxy();
      await expectAllArrived(before);
      await returnToJava(PAIRS[0]);
    });
  },
);
