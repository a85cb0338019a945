import { textOf } from '@batonmq/host';
import { finding, type Finding } from '../doctor/finding';
import { isDenied } from '../errors';
import type { StopRisk } from '../stop-risks';
import { compareReplicaUsers, usesUsers } from './compare-replica-users';
import {
  describeBroker,
  differencesOf,
  isJava,
  readUserTable,
  type DescribedBroker,
  type UserApis,
} from './read-user-table';

/** The running replicas of a group, other than the one to stop. */
interface Remaining {
  readonly name: string;
  /** Undefined if the master is the one to stop. */
  readonly master: string | undefined;
  readonly slaves: readonly string[];
}

/** The users or policies that a group with Java brokers would lose if the broker at `address` stopped. */
export async function userRisks(apis: UserApis, address: string, remaining: Remaining): Promise<StopRisk[]> {
  const stopping = await describeBroker(apis, address);
  const findings =
    remaining.master === undefined
      ? await ofMaster(apis, stopping, remaining)
      : await ofSlave(apis, stopping, remaining.master, remaining);
  return findings.map(({ what, remedy }) => ({ kind: 'users', text: `${what}; ${remedy}` }));
}

/** Any slave may be elected. */
async function ofMaster(apis: UserApis, master: DescribedBroker, { name, slaves }: Remaining): Promise<Finding[]> {
  const check = async (address: string): Promise<Finding[]> => {
    try {
      return await compareReplicaUsers(apis, name, master, await describeBroker(apis, address));
    } catch (error) {
      // A group of BatonMQ's brokers must stay restartable by a caller that cannot reach every slave.
      if (!isJava(master) && !isDenied(error)) return [];
      const values = { name, master: master.address, address, problem: textOf(error) };
      return [finding('replica-users-uncopied', `users of ${address}`, values)];
    }
  };
  return (await Promise.all(slaves.map(check))).flat();
}

/** A slave may stop although it differs from its master, unless it has the only copy of something. */
async function ofSlave(
  apis: UserApis,
  slave: DescribedBroker,
  masterAddress: string,
  { name, slaves }: Remaining,
): Promise<Finding[]> {
  // A BatonMQ slave that cannot copy may stop, because correcting its configuration needs a restart.
  const hasOwnTable = isJava(slave) ? usesUsers(slave.config) : slave.status.get('userCopyProblem') === '';
  if (!hasOwnTable) return [];
  const master = await describeBroker(apis, masterAddress);
  if (isJava(slave) && !(await hasFurtherUsers(apis, master, slave))) return [];

  const findings = await compareReplicaUsers(apis, name, master, slave);
  return findings.length === 0 || (await hasTwin(apis, slave, slaves)) ? [] : findings;
}

/**
 * Whether a Java slave has users that its BatonMQ master lacks. They may have been deleted at the master, but they may
 * also never have been copied. A slave that cannot list its users may stop, because it may need that restart.
 */
async function hasFurtherUsers(apis: UserApis, master: DescribedBroker, slave: DescribedBroker): Promise<boolean> {
  if (isJava(master)) return false;
  const ofJava = await readUserTable(apis, slave).catch(() => undefined);
  if (ofJava === undefined) return false;
  const ofOurs = await readUserTable(apis, master);
  return [...ofJava.accounts.keys()].some((name) => name !== ofJava.clusterUser && !ofOurs?.accounts.has(name));
}

/** Whether another slave has the same users. One that was down while a BatonMQ master changed them does not. */
async function hasTwin(apis: UserApis, slave: DescribedBroker, others: readonly string[]): Promise<boolean> {
  const own = await readUserTable(apis, slave);
  for (const address of others) {
    const other = await readUserTable(apis, await describeBroker(apis, address));
    if (own?.hasPasswords === true && other !== undefined && differencesOf(own, other).size === 0) return true;
  }
  return false;
}
