import { ClientError, type Acl, type Admin, type BrokerLocation } from '@batonmq/admin';
import { isDenied, isRejection, withoutIneffectiveEntries } from '@batonmq/admin/internals';
import { allLack, lacks, withAbsence } from '../cli/absence';
import { brokerWait } from '../cli/broker-wait';
import { clusterQuery } from '../cli/cluster-query';
import { brokerOrCluster, requiredText, text, brokerSelectorOf } from '../cli/flags';
import { clusterChange } from '../cli/cluster-change';
import { subcommand } from '../cli/subcommand';
import { alignedLines, type View } from '../output/view';
import { changeUsers } from './change-users';

const subject = requiredText('-s, --subject <subject>', 'User:name');
const rule = {
  resources: requiredText('-r, --resources <list>', 'Topic:orders,Group:billing*, comma-separated'),
  actions: requiredText('-a, --actions <list>', 'All, Pub, Sub, Create, Update, Delete, Get, List; comma-separated'),
  decision: requiredText('-d, --decision <Allow|Deny>', 'whether the rule allows or denies access'),
  sourceIp: text('-i, --sourceIp <list>', 'only from these addresses, comma-separated'),
};

const listOf = (value: string): string[] => value.split(',').map((item) => item.trim());

const aclOf = (
  name: string,
  {
    resources,
    actions,
    decision,
    sourceIp,
  }: { resources: string; actions: string; decision: string; sourceIp: string | undefined },
): Acl => ({
  subject: name,
  policies: [
    {
      policyType: 'Custom',
      entries: listOf(resources).map((resource) => ({
        resource,
        actions: listOf(actions),
        sourceIps: sourceIp === undefined ? undefined : listOf(sourceIp),
        decision,
      })),
    },
  ],
});

function view(acls: readonly Acl[]): View {
  const rows = acls.flatMap(({ subject: name, policies }) =>
    policies.flatMap(({ policyType, entries }) =>
      entries.map(({ resource, actions, sourceIps, decision }) => [
        name,
        policyType,
        resource,
        actions.join(','),
        (sourceIps ?? []).join(','),
        decision,
      ]),
    ),
  );
  return {
    json: acls,
    lines: alignedLines(['#Subject', '#PolicyType', '#Resource', '#Actions', '#SourceIp', '#Decision'], rows),
  };
}

export const createAcl = clusterChange({
  flags: { ...brokerOrCluster, subject, ...rule },
  async run({ admin }, { subject: name, brokerAddr, clusterName, ...rules }) {
    return changeUsers(
      admin,
      await admin.brokers.find(brokerSelectorOf({ brokerAddr, clusterName })),
      ({ address }) => admin.access.createAcl(address, aclOf(name, rules)),
      (address) => `create acl to ${address} success.`,
    );
  },
});

export const updateAcl = clusterChange({
  flags: { ...brokerOrCluster, subject, ...rule },
  async run({ admin }, { subject: name, brokerAddr, clusterName, ...rules }) {
    return changeUsers(
      admin,
      await admin.brokers.find(brokerSelectorOf({ brokerAddr, clusterName })),
      ({ address }) => admin.access.updateAcl(address, aclOf(name, rules)),
      (address) => `update acl to ${address} success.`,
    );
  },
});

/** Reads the list, because a query by subject is rejected if the user does not exist. */
async function hasPolicy(admin: Admin, address: string, name: string, resource?: string): Promise<boolean> {
  const acls = (await admin.access.acls(address, name)).filter((acl) => acl.subject === name);
  const entries = acls.flatMap(({ policies }) => policies.flatMap((policy) => policy.entries));
  return entries.some((entry) => resource === undefined || entry.resource.toLowerCase() === resource.toLowerCase());
}

/** Brokers answer for a missing subject with the code of a denial; only their list of policies tells the two apart. */
const mayMeanMissing = (error: unknown): boolean => isDenied(error) || isRejection(error);

export const deleteAcl = clusterChange({
  destructive: true,
  flags: {
    ...brokerOrCluster,
    subject,
    resources: text('-r, --resources <resource>', 'one resource (default: all)'),
  },
  async run({ admin, confirmAction }, { subject: name, resources, ...where }, missed) {
    const locations = await admin.brokers.find(brokerSelectorOf(where));
    await confirmAction(`delete ${resources === undefined ? 'all policies' : `the policy on ${resources}`} of ${name}`);

    const wasAbsent = await allLack(locations, missed, (address) => hasPolicy(admin, address, name, resources));

    async function remove({ address }: BrokerLocation): Promise<void> {
      try {
        await admin.access.deleteAcl(address, name, resources);
      } catch (error) {
        // Brokers reject this for a missing user, and RocketMQ's also for a user without policies.
        const isMissing =
          name.startsWith('User:') && mayMeanMissing(error) && (await lacks(hasPolicy(admin, address, name)));
        if (!isMissing) throw error;
      }
    }
    const result = await changeUsers(admin, locations, remove, (address) => `delete acl to ${address} success.`);
    return withAbsence(result, wasAbsent, `none of these brokers had such a policy of ${name}`);
  },
});

export const getAcl = clusterQuery({
  flags: { ...brokerOrCluster, subject },
  async run({ admin }, { subject: name, ...where }) {
    const [location] = await admin.brokers.masters(brokerSelectorOf(where));
    return view([await admin.access.acl(location?.address ?? '', name)]);
  },
});

export const listAcl = clusterQuery({
  flags: {
    ...brokerOrCluster,
    subject: text('-s, --subject <text>', 'part of the subject'),
    resource: text('-r, --resource <text>', 'part of the resource'),
  },
  async run({ admin }, { subject: name, resource, ...where }) {
    const [location] = await admin.brokers.masters(brokerSelectorOf(where));
    return view(await admin.access.acls(location?.address ?? '', name, resource));
  },
});

export const copyAcl = subcommand({
  flags: {
    from: requiredText('-f, --fromBroker <address>', 'broker to copy from'),
    to: requiredText('-t, --toBroker <address>', 'broker to copy to'),
    subjects: text('-s, --subjects <list>', 'subjects, comma-separated (default: all)'),
  },
  async run(context, { from, to, subjects }) {
    const { admin } = context;
    const wait = brokerWait(context);
    await wait.forAddress(from);
    await wait.forAddress(to, { needsMaster: true });

    const wanted = subjects === undefined ? undefined : listOf(subjects);
    const acls = (await admin.access.acls(from)).filter(({ subject: name }) => wanted?.includes(name) ?? true);
    const missing = wanted?.filter((name) => !acls.some((acl) => acl.subject === name)) ?? [];
    if (missing.length > 0) throw new ClientError('NOT_FOUND', `${from} has no ACL for ${missing.join(', ')}`);
    if (acls.length === 0) return { json: [], lines: [`${from} has no ACLs`] };
    const there = new Set((await admin.access.acls(to)).map((acl) => acl.subject));
    const effective = await withoutIneffectiveEntries(admin, to, acls, (acl, reason) =>
      context.printNote(`a policy of ${acl.subject} is left out: ${reason}`),
    );
    const copied = effective.filter(({ policies }) => policies.length > 0);
    for (const acl of copied) {
      await (there.has(acl.subject) ? admin.access.updateAcl(to, acl) : admin.access.createAcl(to, acl));
    }
    const lines = copied.map((acl) => `copy acl of ${acl.subject} from ${from} to ${to} success.`);
    return { json: copied.map((acl) => acl.subject), lines };
  },
});
