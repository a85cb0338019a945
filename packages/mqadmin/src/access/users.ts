import { ClientError, type User } from '@batonmq/admin';
import { allLack, withAbsence } from '../cli/absence';
import { brokerWait } from '../cli/broker-wait';
import { clusterQuery } from '../cli/cluster-query';
import { brokerOrCluster, requiredText, text, brokerSelectorOf } from '../cli/flags';
import { clusterChange } from '../cli/cluster-change';
import { subcommand } from '../cli/subcommand';
import { table, type View } from '../output/view';
import { changeUsers } from './change-users';

const username = requiredText('-u, --username <name>', 'user');
const userType = text('-t, --userType <Normal|Super>', 'Super users have all permissions');

const view = (users: readonly User[]): View =>
  table(
    users.map(({ password: _secret, ...user }): User => user),
    {
      '#UserName': (user) => user.username,
      '#Password': () => '******',
      '#UserType': (user) => user.userType,
      '#UserStatus': (user) => user.userStatus,
    },
  );

export const createUser = clusterChange({
  flags: { ...brokerOrCluster, username, password: requiredText('-p, --password <password>', 'password'), userType },
  async run({ admin }, { username: name, password, userType: type, ...where }) {
    const user = { username: name, password, userType: type };
    return changeUsers(
      admin,
      await admin.brokers.find(brokerSelectorOf(where)),
      ({ address }) => admin.access.createUser(address, user),
      (address) => `create user to ${address} success.`,
    );
  },
});

export const updateUser = clusterChange({
  flags: {
    ...brokerOrCluster,
    username,
    password: text('-p, --password <password>', 'password'),
    userType,
    userStatus: text('-s, --userStatus <enable|disable>', 'enable or disable the user'),
  },
  async run({ admin }, { username: name, password, userType: type, userStatus, ...where }) {
    if (password === undefined && type === undefined && userStatus === undefined) {
      throw new ClientError('BAD_OPTION', 'one of --password, --userType and --userStatus is needed');
    }
    return changeUsers(
      admin,
      await admin.brokers.find(brokerSelectorOf(where)),
      ({ address }) => admin.access.updateUser(address, { username: name, password, userType: type, userStatus }),
      (address) => `update user to ${address} success.`,
    );
  },
});

export const deleteUser = clusterChange({
  destructive: true,
  flags: { ...brokerOrCluster, username },
  async run({ admin, confirmAction }, { username: name, ...where }, missed) {
    const locations = await admin.brokers.find(brokerSelectorOf(where));
    await confirmAction(`delete the user ${name} from ${locations.map(({ address }) => address).join(', ')}`);
    const wasAbsent = await allLack(locations, missed, (address) => admin.access.user(address, name).then(Boolean));
    const view = await changeUsers(
      admin,
      locations,
      ({ address }) => admin.access.deleteUser(address, name),
      (address) => `delete user to ${address} success.`,
    );
    return withAbsence(view, wasAbsent, `none of these brokers had the user ${name}`);
  },
});

export const getUser = clusterQuery({
  flags: { ...brokerOrCluster, username },
  async run({ admin }, { username: name, ...where }) {
    const [location] = await admin.brokers.masters(brokerSelectorOf(where));
    return view([await admin.access.user(location?.address ?? '', name)]);
  },
});

export const listUser = clusterQuery({
  flags: { ...brokerOrCluster, filter: text('-f, --filter <text>', 'part of the name') },
  async run({ admin }, { filter, ...where }) {
    const [location] = await admin.brokers.masters(brokerSelectorOf(where));
    return view(await admin.access.users(location?.address ?? '', filter));
  },
});

export const copyUser = subcommand({
  flags: {
    from: requiredText('-f, --fromBroker <address>', 'broker to copy from'),
    to: requiredText('-t, --toBroker <address>', 'broker to copy to'),
    usernames: text('-u, --usernames <list>', 'users, comma-separated (default: all)'),
  },
  async run(context, { from, to, usernames }) {
    const { admin } = context;
    const wait = brokerWait(context);
    await wait.forAddress(from);
    await wait.forAddress(to, { needsMaster: true });

    const wanted = usernames?.split(',').map((name) => name.trim());
    const users = (await admin.access.users(from)).filter(({ username: name }) => wanted?.includes(name) ?? true);
    const missing = wanted?.filter((name) => !users.some((user) => user.username === name)) ?? [];
    if (missing.length > 0) throw new ClientError('NOT_FOUND', `${from} has no user ${missing.join(', ')}`);
    if (users.length === 0) return { json: [], lines: [`${from} has no users`] };
    const there = new Set((await admin.access.users(to)).map((user) => user.username));
    for (const user of users) {
      await (there.has(user.username) ? admin.access.updateUser(to, user) : admin.access.createUser(to, user));
    }
    const lines = users.map((user) => `copy user of ${user.username} from ${from} to ${to} success.`);
    return { json: users.map((user) => user.username), lines };
  },
});
