import { mapLimited } from '../../concurrency';
import { compareReplicaUsers } from '../../user-tables/compare-replica-users';
import type { UserApis } from '../../user-tables/read-user-table';
import type { Check, Finding } from '../finding';
import type { BrokerSnapshot } from '../snapshot';

export const replicaUsers: Check = ({ replicaUserFindings = [] }) => [...replicaUserFindings];

/** Compares the users of each responding slave with its master's, where Java brokers are involved. */
export async function inspectReplicaUsers(apis: UserApis, brokers: readonly BrokerSnapshot[]): Promise<Finding[]> {
  const responding = brokers.flatMap(({ status, config, ...rest }) =>
    status && config ? { ...rest, status, config } : [],
  );
  const masters = new Map(responding.filter(({ brokerId }) => brokerId === 0).map((one) => [one.brokerName, one]));
  const findings = await mapLimited(responding, async (slave) => {
    const master = masters.get(slave.brokerName);
    return master === undefined || slave.brokerId === 0
      ? []
      : compareReplicaUsers(apis, slave.brokerName, master, slave);
  });
  return findings.flat();
}
