import { userRequests, NodeAccess, noUsersRemark, readAclFiles, trustedAddresses, type PlainAcl } from '@batonmq/auth';
import { brokerAddresses, brokerConfig, part, storePaths } from '@batonmq/config';
import { Requests } from '@batonmq/protocol';
import { ResponseCode } from '@batonmq/remoting';
import { standardCapability } from '../../capability';
import type { BrokerCore } from '../../core/core';
import { checkAccess } from './check-access';
import { JavaUsers } from './java-users';
import { whyNoUsers } from './known-users';
import { routeUserRequests, userChanges, userQueries } from './user-changes';
import { UserTable } from './user-table';

const keys = part(brokerConfig, 'access control', [
  'authenticationEnabled',
  'authorizationEnabled',
  'authenticationWhitelist',
  'authorizationWhitelist',
  'initAuthenticationUser',
  'innerClientAuthenticationCredentials',
  'innerClientAcceptedCredentials',
  'aclEnable',
  'auditGrants',
  'authConfigPath',
  'haTrustedAddresses',
  'migrateAuthFromV1Enabled',
  'rocketmqHome',
  'brokerClusterName',
  'enableLmq',
]);

const declaration = { keys, requests: [...userQueries, ...userChanges, Requests.AuthGetTable], check: checkAccess };

const hasHad = (table: { get(name: string): unknown; deletedAt(name: string): unknown }, name: string): boolean =>
  (table.get(name) ?? table.deletedAt(name)) !== undefined;

type Core = Pick<
  BrokerCore,
  | 'host'
  | 'config'
  | 'role'
  | 'metadata'
  | 'metadataLog'
  | 'metadataSync'
  | 'replication'
  | 'snapshots'
  | 'topics'
  | 'groups'
  | 'tenants'
  | 'remoting'
  | 'group'
  | 'registration'
  | 'requests'
  | 'publishers'
  | 'catalog'
  | 'runtimeInfo'
  | 'store'
  | 'startChecks'
>;

/**
 * Adds users, ACLs and the interceptor that checks every request (broker.md 17). The user table is replicated through
 * the commit log: a change takes effect once the in-sync replicas have it.
 */
export const accessControl = standardCapability(declaration, (core: Core, settings) => {
  const { host, requests, metadataLog, registration, group } = core;
  const path = settings.authConfigPath;
  const table = new UserTable(core);
  const users = table.directory;
  // A registration makes the name servers refresh their cached users.
  table.onChange(() => registration.registerNow());
  const javaUsers = new JavaUsers(core, table);
  let hadUsers = false;
  const accounts = {
    account: (username: string) => users.account(username),
    whyNoUsers: () =>
      whyNoUsers({
        hadUsers,
        hasCopiedFromJava: javaUsers.hasCopied,
        followsLog: core.metadata.followsLog,
        hasRole: core.role.current !== 'none',
        userCount: users.size,
        awaitsFirstUser: table.awaitsFirstUser,
      }),
  };

  let migrated: PlainAcl | undefined;
  const advertised = brokerAddresses(core.config).address;
  const access = new NodeAccess(host, settings, {
    ...settings,
    clusterName: settings.brokerClusterName,
    catalog: core.catalog,
    users: accounts,
    isOwnAddress: (address) => address === advertised || address === brokerAddresses(core.config).address,
    mayHavePopped: (name, topic) => hasHad(core.groups, name) && hasHad(core.topics, topic),
  });
  const isNamed = trustedAddresses(settings.haTrustedAddresses);
  group.allowPlainText(isNamed);
  if (access.settings.isOn) {
    requests.intercept(access.interceptor);
    core.tenants.access = access.authorizer;
    group.trustOnly(isNamed);
  }
  if (access.settings.authorizationEnabled) core.publishers = access.publishers;
  core.remoting.signWith(access.sign);

  const handlers = userRequests(
    users,
    access.isSuper,
    (type) =>
      type === 'cluster' ? [core.config.brokerClusterName] : (type === 'topic' ? core.topics : core.groups).keys(),
    access.settings.inner,
  );
  routeUserRequests(core, handlers, table, () => noUsersRemark(access.accounts));
  core.runtimeInfo.add(() => ({ forwardsUserChanges: 'true' }));
  requests.handle(Requests.AuthGetTable, ({ request, reply }) =>
    // The table contains secrets, so it requires a Super user even with access control disabled. Other callers get the
    // response of a broker without the table.
    access.isSuper(request)
      ? reply({}, users.toJson())
      : { code: ResponseCode.REQUEST_CODE_NOT_SUPPORTED, remark: 'this request requires the cluster credentials' },
  );
  const { isOn, inner } = access.settings;
  // Without credentials, slaves cannot sign. Any client can then create a Super user, so there is nothing to protect.
  if (isOn || inner !== undefined) core.snapshots.access = { isRestricted: isOn, allows: access.isSuper };

  core.metadataSync.pollJavaTable((session, logEnd) => javaUsers.poll(session, logEnd));
  core.runtimeInfo.add(() => ({ ...(core.metadataSync.followsJava && { userCopyProblem: javaUsers.problem }) }));

  const warnOfJavaDatabase = (): void => {
    const database = `${storePaths(core.config).config}/users`;
    if (!isOn || host.files.stat(database)?.kind !== 'directory') return;
    const initial = [access.settings.firstUser?.username, inner?.accessKey];
    const isInitial = (name: string): boolean => initial.includes(name) || migrated?.account(name) !== undefined;
    if (!users.list().every(({ user }) => isInitial(user.username))) return;
    host.log.warn(
      { path: database },
      `RocketMQ's user database cannot be read, and this broker has no users but the initial ones: a slave copies them from its master; a master needs mqadmin importUsers (see "Move the users" in docs/operations/manual.md)`,
    );
  };

  const readPlainAcl = (): void => {
    const { rocketmqHome } = settings;
    migrated = rocketmqHome === undefined ? undefined : readAclFiles(host.files, `${rocketmqHome}/conf`);
    for (const reason of migrated?.warnings ?? []) host.log.warn({ reason }, 'a part of an ACL file has no effect');
    if (migrated !== undefined && migrated.size > 0) return;
    host.log.warn(
      { rocketmqHome },
      'no accounts in conf/plain_acl.yml or conf/acl: check rocketmqHome, or remove migrateAuthFromV1Enabled',
    );
  };

  const createInitialUsers = (): void => {
    const { firstUser } = access.settings;
    if (firstUser !== undefined && users.account(firstUser.username) === undefined) {
      users.createUser(firstUser.username, { password: firstUser.password, userType: 'Super' });
    }
    if (migrated !== undefined) users.adopt(migrated.all());
  };

  core.startChecks.push(() => {
    if (path !== undefined) host.files.checkWritable?.(path);
    if (settings.migrateAuthFromV1Enabled) readPlainAcl();
  });

  return {
    start: async () => {
      hadUsers = users.size > 0;
      if (path !== undefined) host.files.makeDirs(path);
      await access.start();
      warnOfJavaDatabase();
    },
    lead: () => {
      if (!metadataLog.append(table.stage(createInitialUsers).changes)) {
        host.log.error({}, 'failed to create the initial users');
      }
    },
    stop: () => access.stop(),
  };
});
