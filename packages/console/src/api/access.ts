import { isDenied, responseCodeOf, type Admin } from '@batonmq/admin';
import { refusal } from '../refusals';
import { clusterEndpoint, noInput } from './endpoint';

export const SUBJECT_PREFIX = 'User:';
const REQUEST_CODE_NOT_SUPPORTED = 3;

/** RocketMQ brokers have no quotas. */
function ifUnsupported(error: unknown): undefined {
  if (responseCodeOf(error) !== REQUEST_CODE_NOT_SUPPORTED) throw error;
}

/** Whether the responding brokers check passwords and policies. Undefined if the user may not read their keys. */
async function readEnforcement(admin: Admin) {
  const { brokers } = await admin.views.sources();
  try {
    const configs = await Promise.all(brokers.map(({ address }) => admin.brokers.config(address)));
    const lacking = (key: string): string[] =>
      brokers.filter((_, at) => configs[at]?.get(key) !== 'true').map(({ brokerName }) => brokerName);
    return {
      groupCount: brokers.length,
      withoutAuthentication: lacking('authenticationEnabled'),
      withoutAuthorization: lacking('authorizationEnabled'),
    };
  } catch (error) {
    if (isDenied(error)) return undefined;
    throw error;
  }
}

export const accessQueries = {
  accessEnforcement: clusterEndpoint(noInput, async ({ admin }) => ({ enforcement: await readEnforcement(admin) })),

  /** As one broker has them. Undefined if it has no user management. */
  access: clusterEndpoint(noInput, async ({ admin }) => {
    const [broker] = (await admin.views.sources()).brokers;
    if (broker === undefined) throw refusal('no-broker-responds', {});
    try {
      const [users, acls] = await Promise.all([admin.access.users(broker.address), admin.access.acls(broker.address)]);
      const accounts = {
        quotas: await admin.access.quotas(broker.address).catch(ifUnsupported),
        // Brokers send the passwords to a Super user.
        users: users.map(({ username, userType, userStatus }) => ({ username, userType, userStatus })),
        policies: acls.flatMap(({ subject, policies }) =>
          policies.flatMap(({ policyType = 'Custom', entries }) =>
            entries.map((entry) => ({ ...entry, policyType, username: subject.slice(SUBJECT_PREFIX.length) })),
          ),
        ),
      };
      return { accounts };
    } catch (error) {
      if (isDenied(error) || responseCodeOf(error) === undefined) throw error;
      // Without access control, RocketMQ has no store for users and responds with a system error.
      if ((await admin.brokers.config(broker.address)).get('authenticationEnabled') === 'true') throw error;
      return { accounts: undefined };
    }
  }),
};
