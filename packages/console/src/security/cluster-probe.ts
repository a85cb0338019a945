import { Admin } from '@batonmq/admin';
import { silentLog } from '@batonmq/host';
import { refusal } from '../refusals';
import type { ClusterChoice } from '../workspace/cluster-choice';
import { isRejection } from './standing';
import type { Credentials, LoginProbe } from './verify-login';

/** Asks brokers, because RocketMQ's name servers check no signatures. */
export function clusterProbe(choice: ClusterChoice): LoginProbe {
  const signedBy = async <T>(credentials: Credentials, use: (admin: Admin) => Promise<T>): Promise<T> => {
    const admin = new Admin({ ...(await choice.accessAs(credentials)), log: silentLog });
    return use(admin).finally(() => admin.stop());
  };
  return {
    findBroker: (credentials) =>
      signedBy(credentials, async ({ views }) => {
        const [broker] = (await views.sources()).brokers;
        if (broker === undefined) throw refusal('no-broker-responds', {});
        return broker.address;
      }),
    isAccepted: (address, credentials) =>
      signedBy(credentials, ({ rights }) =>
        rights.scopeAt(address).then(
          () => true,
          (error: unknown) => (isRejection(error) ? false : Promise.reject(error)),
        ),
      ),
  };
}
