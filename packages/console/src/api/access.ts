import { isDenied, responseCodeOf, type Admin } from '@batonmq/admin';
import * as v from 'valibot';
import { ConsoleError } from '../errors';
import type { Workspace } from '../workspace/workspace';
import { endpoint, noInput, text } from './endpoint';
import { allMasters, applyToEach } from './targets';

const SUBJECT_PREFIX = 'User:';
const REQUEST_CODE_NOT_SUPPORTED = 3;
const userType = v.picklist(['Normal', 'Super']);
/** 0 is unlimited, and -1 the default. */
const rate = v.pipe(v.number(), v.safeInteger(), v.minValue(-1));
const actionName = v.picklist(['All', 'Pub', 'Sub', 'Create', 'Update', 'Delete', 'Get', 'List']);

/** RocketMQ brokers do not replicate users, so slaves get each change too. */
async function onAllBrokers(
  workspace: Workspace,
  change: (access: Admin['access'], address: string) => Promise<void>,
): Promise<void> {
  const { admin } = workspace;
  await allMasters(workspace);
  const brokers = await admin.brokers.find();
  await applyToEach(brokers, await admin.access.oncePerTable(brokers, ({ address }) => change(admin.access, address)));
}

/** After the first broker has a new password, status or type, the others would reject the same change. */
function checkIsNotSigner({ user }: Workspace, username: string): void {
  if (username !== user) return;
  throw new ConsoleError('BAD_REQUEST', `${username} signs this request and would lose access halfway through it`, {
    hint: 'make the change as another Super user',
  });
}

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
  accessEnforcement: endpoint(noInput, async ({ admin }) => ({ enforcement: await readEnforcement(admin) })),

  /** As one broker has them. Undefined if it has no user management. */
  access: endpoint(noInput, async ({ admin }) => {
    const [broker] = (await admin.views.sources()).brokers;
    if (broker === undefined) throw new ConsoleError('CLUSTER_ERROR', 'no broker responds');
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

export const accessActions = {
  createUser: endpoint(v.strictObject({ username: text, password: text, userType }), (workspace, user) =>
    onAllBrokers(workspace, (access, address) => access.createUser(address, user)),
  ),

  /** Without `password`, it stays. */
  updateUser: endpoint(
    v.strictObject({
      username: text,
      password: v.optional(text),
      userType,
      userStatus: v.picklist(['enable', 'disable']),
    }),
    async (workspace, user) => {
      checkIsNotSigner(workspace, user.username);
      await onAllBrokers(workspace, (access, address) => access.updateUser(address, user));
    },
  ),

  deleteUser: endpoint(v.strictObject({ username: text }), async (workspace, { username }) => {
    checkIsNotSigner(workspace, username);
    await onAllBrokers(workspace, (access, address) => access.deleteUser(address, username));
  }),

  /** Adds the user's rule for a resource, or replaces it. */
  savePolicy: endpoint(
    v.strictObject({
      username: text,
      resource: text,
      decision: v.picklist(['Allow', 'Deny']),
      actions: v.pipe(v.array(actionName), v.nonEmpty('expected at least one action')),
      sourceIps: v.array(text),
    }),
    (workspace, { username, ...entry }) => {
      const acl = { subject: SUBJECT_PREFIX + username, policies: [{ policyType: 'Custom', entries: [entry] }] };
      return onAllBrokers(workspace, (access, address) => access.createAcl(address, acl));
    },
  ),

  saveQuota: endpoint(
    v.strictObject({ username: text, sentMessages: rate, sentBytes: rate, readBytes: rate, changes: rate }),
    async (workspace, quota) => {
      await applyToEach(await allMasters(workspace), ({ address }) =>
        workspace.admin.access.updateQuota(address, quota),
      );
    },
  ),

  deleteQuota: endpoint(v.strictObject({ username: text }), async (workspace, { username }) => {
    await applyToEach(await allMasters(workspace), ({ address }) =>
      workspace.admin.access.deleteQuota(address, username),
    );
  }),

  deletePolicy: endpoint(v.strictObject({ username: text, resource: text }), (workspace, { username, resource }) =>
    onAllBrokers(workspace, (access, address) => access.deleteAcl(address, SUBJECT_PREFIX + username, resource)),
  ),
};
