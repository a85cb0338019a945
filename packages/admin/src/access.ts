import { ClientError } from '@batonmq/cluster-client';
import { Requests, type AclInfo, type Quota, type UserInfo } from '@batonmq/protocol';
import type { AdminRpc } from './admin-rpc';
import { BrokerAdmin } from './brokers';
import type { BrokerLocation } from './cluster';
import { mapLimited } from './concurrency';

/** A broker account. Responses include `password` only for Super users. @source UserInfo */
export type User = UserInfo;

/** All policies of one subject (`User:<name>`). @source AclInfo */
export type Acl = AclInfo;

/** The rates of a user, or the default rates if `username` is `*`. */
type UserQuota = Quota & { readonly username: string };

/**
 * Manages users, ACLs and quotas on one broker. RocketMQ brokers do not replicate them: apply changes to slaves too.
 */
export class AccessAdmin {
  constructor(private readonly rpc: AdminRpc) {}

  /**
   * Prepares a change of users or ACLs for several brokers. A BatonMQ slave would only forward it, so it shares the
   * result of its master. Otherwise the master would record the change again, and a slave would deny a user who has
   * just changed its own password.
   * @returns a function that applies the change for one of `locations`
   */
  async oncePerTable(
    locations: readonly BrokerLocation[],
    change: (location: BrokerLocation) => Promise<void>,
  ): Promise<(location: BrokerLocation) => Promise<void>> {
    const brokers = new BrokerAdmin(this.rpc);
    const masters = new Map<string, BrokerLocation>();
    await mapLimited(locations, async ({ address, brokerName }) => {
      const master = locations.find((one) => one.brokerName === brokerName && one.brokerId === 0);
      if (master === undefined || master.address === address) return;
      // An unreachable slave is reported when the change is sent to it.
      const status = await brokers.status(address).catch(() => undefined);
      if (status?.get('forwardsUserChanges') === 'true') masters.set(address, master);
    });
    const results = new Map<string, Promise<void>>();
    return (location) => {
      const target = masters.get(location.address) ?? location;
      return results.getOrInsertComputed(target.address, () => change(target));
    };
  }

  async createUser(address: string, user: User): Promise<void> {
    await this.rpc.invoke(
      address,
      `creating user ${user.username}`,
      Requests.AuthCreateUser.request({ username: user.username }, user),
    );
  }

  async updateUser(address: string, user: User): Promise<void> {
    await this.rpc.invoke(
      address,
      `changing user ${user.username}`,
      Requests.AuthUpdateUser.request({ username: user.username }, user),
    );
  }

  async deleteUser(address: string, username: string): Promise<void> {
    await this.rpc.invoke(address, `deleting user ${username}`, Requests.AuthDeleteUser.request({ username }));
  }

  /** @throws ClientError REQUEST_FAILED with code 3001 if the user does not exist */
  async user(address: string, username: string): Promise<User> {
    return (
      (await this.rpc.json(address, `user ${username}`, Requests.AuthGetUser, { username })) ??
      notFound(`there is no user ${username} at ${address}`)
    );
  }

  async users(address: string, filter?: string): Promise<User[]> {
    return [...(await this.rpc.json(address, 'the users', Requests.AuthListUser, { filter }))];
  }

  async createAcl(address: string, acl: Acl): Promise<void> {
    const { subject } = acl;
    const request = Requests.AuthCreateAcl.request({ subject }, acl);
    await this.rpc.invoke(address, `creating the ACL of ${subject}`, request);
  }

  async updateAcl(address: string, acl: Acl): Promise<void> {
    const { subject } = acl;
    const request = Requests.AuthUpdateAcl.request({ subject }, acl);
    await this.rpc.invoke(address, `changing the ACL of ${subject}`, request);
  }

  /** @param policyType of the entry for `resource`: `Custom` (the default) or `Default` */
  async deleteAcl(address: string, subject: string, resource?: string, policyType?: string): Promise<void> {
    const request = Requests.AuthDeleteAcl.request({ subject, resource, policyType });
    await this.rpc.invoke(address, `deleting the ACL of ${subject}`, request);
  }

  async acl(address: string, subject: string): Promise<Acl> {
    return (
      (await this.rpc.json(address, `fetching the ACL of ${subject}`, Requests.AuthGetAcl, { subject })) ??
      notFound(`${subject} has no ACL at ${address}`)
    );
  }

  async acls(address: string, subjectFilter?: string, resourceFilter?: string): Promise<Acl[]> {
    const header = { subjectFilter, resourceFilter };
    return [...(await this.rpc.json(address, 'listing ACLs', Requests.AuthListAcl, header))];
  }

  /** Changes the given rates in a replica group, and keeps the others. -1 restores the default. BatonMQ only. */
  async updateQuota(address: string, quota: UserQuota): Promise<void> {
    await this.rpc.invoke(address, `changing the quota of ${quota.username}`, Requests.UpdateQuota.request(quota));
  }

  /** Removes all rates of a user in a replica group. BatonMQ only. */
  async deleteQuota(address: string, username: string): Promise<void> {
    await this.rpc.invoke(address, `deleting the quota of ${username}`, Requests.DeleteQuota.request({ username }));
  }

  /** The quotas of a replica group. BatonMQ only. */
  async quotas(address: string): Promise<UserQuota[]> {
    return [...(await this.rpc.json(address, 'listing quotas', Requests.ListQuota, {}))];
  }
}

function notFound(message: string): never {
  throw new ClientError('NOT_FOUND', message);
}
