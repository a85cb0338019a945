import { ClientError, type Admin } from '@batonmq/admin';
import { mapLimited, suggestedCommand } from '@batonmq/admin/internals';

/**
 * A lite group has neither heartbeats nor offsets in queues, so it would look offline and without a backlog.
 * @throws ClientError BAD_OPTION for such a group
 */
export async function refuseLiteGroup(admin: Admin, group: string): Promise<void> {
  // This only improves an empty answer, so a user or a broker that cannot tell still gets that answer.
  const masters = await admin.brokers.masters().catch(() => []);
  const configs = await mapLimited(masters, ({ address }) =>
    admin.groups.findConfig(address, group).catch(() => undefined),
  );
  const parent = configs.map((config) => config?.attributes?.['lite.bind.topic']).find(Boolean);
  if (parent === undefined) return;
  const command = ['getLiteGroupInfo', '-p', parent, '-g', group];
  throw new ClientError('BAD_OPTION', `${group} is a lite group`, {
    hint: `its consumers and its lag are shown by ${suggestedCommand(command, admin.nameServers.addresses)}`,
  });
}
