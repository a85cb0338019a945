import type { Acl, Admin } from '@batonmq/admin';
import * as v from 'valibot';
import { refusal } from '../refusals';
import type { Workspace } from '../workspace/workspace';
import { SUBJECT_PREFIX } from './access';
import { changesOf, endpoint, pasted, text } from './endpoint';
import { allMasters, applyToEach } from './targets';

type PolicyEntry = Acl['policies'][number]['entries'][number];

const userType = v.picklist(['Normal', 'Super']);
/** 0 is unlimited, and -1 the default. */
const rate = v.optional(v.pipe(v.number(), v.safeInteger(), v.minValue(-1)));
const actionName = v.picklist(['All', 'Pub', 'Sub', 'Create', 'Update', 'Delete', 'Get', 'List']);
const rule = {
  decision: v.picklist(['Allow', 'Deny']),
  actions: v.pipe(v.array(actionName), v.nonEmpty('expected at least one action')),
  sourceIps: v.array(text),
};
/** RocketMQ's brokers would store a list, or a name with spaces, as one name that matches nothing. */
const RESOURCE = /^(\*|(Cluster|Namespace|Topic|Group):(\*|[^\s,:*]+\*?))$/i;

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
  if (username === user) throw refusal('own-user', { name: username });
}

/** RocketMQ's brokers would ignore it. */
function checkPassword(password: string | undefined): void {
  if (password?.trim() === '') throw refusal('blank-password', {});
}

/** A user that only some replica groups have is left from an earlier attempt, which a new one may complete. */
async function existsEverywhere(workspace: Workspace, username: string): Promise<boolean> {
  const masters = await allMasters(workspace);
  const lists = await Promise.all(masters.map(({ address }) => workspace.admin.access.users(address, username)));
  return lists.every((users) => users.some((one) => one.username === username));
}

const aclOf = (username: string, entry: PolicyEntry): Acl => ({
  subject: SUBJECT_PREFIX + username,
  policies: [{ policyType: 'Custom', entries: [entry] }],
});

async function entryAt(access: Admin['access'], address: string, name: string, resource: string): Promise<PolicyEntry> {
  const subject = SUBJECT_PREFIX + name;
  const entry = (await access.acls(address, subject))
    .flatMap((acl) => (acl.subject === subject ? acl.policies : []))
    .flatMap(({ policyType = 'Custom', entries }) => (policyType === 'Custom' ? entries : []))
    .find((one) => one.resource === resource);
  if (entry === undefined) throw refusal('no-policy', { name, resource });
  return entry;
}

/** An edit changes only the fields that it has. */
export const accessActions = {
  createUser: endpoint(v.strictObject({ username: text, password: text, userType }), async (workspace, user) => {
    const { username: name } = user;
    if (name === '*' || name !== name.trim()) throw refusal('bad-user-name', { name });
    checkPassword(user.password);
    if (await existsEverywhere(workspace, name)) throw refusal('user-exists', { name });
    await onAllBrokers(workspace, (access, address) => access.createUser(address, user));
  }),

  updateUser: endpoint(
    v.strictObject({
      username: text,
      password: v.optional(text),
      userType: v.optional(userType),
      userStatus: v.optional(v.picklist(['enable', 'disable'])),
    }),
    async (workspace, { username, ...fields }) => {
      checkIsNotSigner(workspace, username);
      checkPassword(fields.password);
      const user = { username, ...changesOf(fields) };
      await onAllBrokers(workspace, (access, address) => access.updateUser(address, user));
    },
  ),

  deleteUser: endpoint(v.strictObject({ username: text }), async (workspace, { username }) => {
    checkIsNotSigner(workspace, username);
    await onAllBrokers(workspace, (access, address) => access.deleteUser(address, username));
  }),

  /** Adds the user's rule for a resource, or replaces it. */
  savePolicy: endpoint(
    v.strictObject({ username: text, resource: pasted, ...rule }),
    async (workspace, { username, ...entry }) => {
      if (!RESOURCE.test(entry.resource)) throw refusal('bad-resource', { resource: entry.resource });
      await onAllBrokers(workspace, (access, address) => access.createAcl(address, aclOf(username, entry)));
    },
  ),

  updatePolicy: endpoint(
    v.strictObject({ username: text, resource: text, ...v.partial(v.object(rule)).entries }),
    async (workspace, { username, resource, ...fields }) => {
      const changes = changesOf(fields);
      await onAllBrokers(workspace, async (access, address) => {
        const entry = await entryAt(access, address, username, resource);
        await access.createAcl(address, aclOf(username, { ...entry, ...changes }));
      });
    },
  ),

  deletePolicy: endpoint(v.strictObject({ username: text, resource: text }), (workspace, { username, resource }) =>
    onAllBrokers(workspace, (access, address) => access.deleteAcl(address, SUBJECT_PREFIX + username, resource)),
  ),

  saveQuota: endpoint(
    v.strictObject({ username: text, sentMessages: rate, sentBytes: rate, readBytes: rate, changes: rate }),
    async (workspace, { username, ...rates }) => {
      const quota = { username, ...changesOf(rates) };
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
};
