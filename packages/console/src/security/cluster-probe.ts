import { Admin, isDenied, responseCodeOf } from '@batonmq/admin';
import { silentLog, textOf } from '@batonmq/host';
import { ConsoleError } from '../errors';
import type { ClusterChoice } from '../workspace/cluster-choice';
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
        if (broker === undefined) throw new ConsoleError('CLUSTER_ERROR', 'no broker responds to check the password');
        return broker.address;
      }),
    isAccepted: (address, credentials) =>
      signedBy(credentials, ({ brokers }) =>
        brokers.status(address).then(
          () => true,
          (error: unknown) => (isRejection(error) ? false : Promise.reject(error)),
        ),
      ),
  };
}

/** NO_PERMISSION, or with ACL 1.0 a SYSTEM_ERROR that names the exception. Being busy is not a rejection. */
const isRejection = (error: unknown): boolean =>
  isDenied(error) || (responseCodeOf(error) !== undefined && textOf(error).includes('AclException'));
