import { textOf } from '@batonmq/host';
import { finding, type Finding } from '../doctor/finding';
import { isDenied } from '../errors';
import type { StopRisk } from '../stop-risks';
import { compareReplicaUsers } from './compare-replica-users';
import { describeBroker, isJava, type DescribedBroker, type UserApis } from './read-user-table';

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

/**
 * The last BatonMQ broker of a group may have the only copy of the changes that were made while it was master. A slave
 * that cannot copy may stop, because correcting its configuration needs a restart.
 */
async function ofSlave(
  apis: UserApis,
  slave: DescribedBroker,
  masterAddress: string,
  { name, slaves }: Remaining,
): Promise<Finding[]> {
  const hasCopiedFromJava = slave.status.get('userCopyProblem') === '';
  if (!hasCopiedFromJava) return [];
  const others = await Promise.all(slaves.map((address) => describeBroker(apis, address)));
  if (!others.every(isJava)) return [];
  return compareReplicaUsers(apis, name, await describeBroker(apis, masterAddress), slave);
}
