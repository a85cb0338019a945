import { finding, type Check, type Finding } from '../finding';
import { hasExpiredLog } from './replicas';

/** Without controllers there is no SyncStateSet, so only the brokers show that a slave does not replicate. */
export const classicSlaves: Check = ({ brokers }) =>
  brokers.flatMap(({ brokerName: name, brokerId, address, config, ha }): Finding[] => {
    if (brokerId !== 0 || ha === undefined || config?.get('enableControllerMode') === 'true') return [];
    const slaves = brokers.filter((one) => one.brokerName === name && one.brokerId !== 0 && one.status !== undefined);
    const expired = slaves.filter((slave) => hasExpiredLog(brokers, slave.address, address));
    if (expired.length > 0) {
      return expired.map(({ brokerId: id, address: at }) =>
        finding('replica-expired', `replica ${name}/${id}`, { id, name, address: at }),
      );
    }
    const count = ha.haConnectionInfo.length;
    const total = slaves.length;
    return count < total ? [finding('slaves-disconnected', `slaves of ${name}`, { name, address, count, total })] : [];
  });
