import { ClientError } from '@batonmq/admin';
import { allLack, withAbsence } from '../cli/absence';
import { clusterQuery } from '../cli/cluster-query';
import { brokerOrCluster, brokerSelectorOf, integer, requiredText } from '../cli/flags';
import { clusterChange } from '../cli/cluster-change';
import { forEachBroker } from '../brokers/for-each-broker';
import { table } from '../output/view';

const username = requiredText('-u, --username <name>', "user, or '*' for the default of every user");
const rate = (definition: string, what: string) =>
  integer(definition, `${what} per second and broker; 0: unlimited; -1: the default`);
const shown = (value: number | undefined): string => (value === 0 ? 'unlimited' : String(value ?? '-'));

export const updateQuota = clusterChange({
  flags: {
    ...brokerOrCluster,
    username,
    sentMessages: rate('--sentMessages <count>', 'messages sent'),
    sentBytes: rate('--sentBytes <bytes>', 'bytes sent'),
    readBytes: rate('--readBytes <bytes>', 'bytes read'),
    changes: rate('--changes <count>', 'administrative changes'),
  },
  async run({ admin }, { username: name, sentMessages, sentBytes, readBytes, changes, ...where }) {
    const rates = { sentMessages, sentBytes, readBytes, changes };
    if (Object.values(rates).every((value) => value === undefined)) {
      throw new ClientError('BAD_OPTION', 'one of --sentMessages, --sentBytes, --readBytes and --changes is needed');
    }
    return forEachBroker(
      await admin.brokers.masters(brokerSelectorOf(where)),
      ({ address }) => admin.access.updateQuota(address, { username: name, ...rates }),
      (address) => `update quota to ${address} success.`,
    );
  },
});

export const deleteQuota = clusterChange({
  flags: { ...brokerOrCluster, username },
  async run({ admin }, { username: name, ...where }, missed) {
    const masters = await admin.brokers.masters(brokerSelectorOf(where));
    const wasAbsent = await allLack(masters, missed, async (address) =>
      (await admin.access.quotas(address)).some((quota) => quota.username === name),
    );
    const view = await forEachBroker(
      masters,
      ({ address }) => admin.access.deleteQuota(address, name),
      (address) => `delete quota to ${address} success.`,
    );
    return withAbsence(view, wasAbsent, `none of these brokers had a quota for ${name}`);
  },
});

export const listQuota = clusterQuery({
  flags: brokerOrCluster,
  async run({ admin }, where) {
    const masters = await admin.brokers.masters(brokerSelectorOf(where));
    const rows = await Promise.all(
      masters.map(async ({ address }) => (await admin.access.quotas(address)).map((quota) => ({ address, ...quota }))),
    );
    return table(rows.flat(), {
      '#Broker': (row) => row.address,
      '#UserName': (row) => row.username,
      '#SentMessages': (row) => shown(row.sentMessages),
      '#SentBytes': (row) => shown(row.sentBytes),
      '#ReadBytes': (row) => shown(row.readBytes),
      '#Changes': (row) => shown(row.changes),
    });
  },
});
