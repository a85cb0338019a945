import { Admin } from '@batonmq/admin';
import { exportUsers, importUsers } from '@batonmq/admin/internals';
import { readAccount } from '@batonmq/auth';
import type { Broker } from '@batonmq/broker';
import { RequestCode, ResponseCode, writeJson } from '@batonmq/remoting';
import { SimulatedCluster, type SimulatedNode } from '@batonmq/testing';
import { JavaDisguise } from '../../support/java-disguise';
import { coreOf } from '../../support/metadata-group';
import { settle } from '../../support/traffic';

type Node = SimulatedNode<Broker>;

const { AUTH_LIST_USER, AUTH_LIST_ACL, GET_BROKER_CONFIG } = RequestCode;
const POLL_MS = 11_000;
const credentials = { accessKey: 'cluster', secretKey: 'cluster-secret' };
const ACCESS = {
  authenticationEnabled: 'true',
  authorizationEnabled: 'true',
  innerClientAuthenticationCredentials: JSON.stringify(credentials),
};
const FAILED = { code: ResponseCode.SYSTEM_ERROR, remark: 'try again later' };

const allowing = (resource: string) => [{ entries: [{ resource, actions: ['Pub'], decision: 'Allow' }] }];
const listing = (json: unknown) => ({ code: 0, body: writeJson(json) });

/** A Java master with the users `shop` and `temp`, and a BatonMQ slave. */
async function mixedGroup(prepare: (disguise: JavaDisguise) => void = () => {}, brokers = 2) {
  const cluster = new SimulatedCluster({ seed: 1, brokers, controllers: 1, brokerProperties: ACCESS });
  const [java, ours] = cluster.brokers as [Node, Node];
  const disguise = new JavaDisguise(java);
  const policies = allowing('Topic:A');
  disguise.users.adopt(['shop', 'temp'].map((username) => readAccount({ username, password: 'old', policies })));
  prepare(disguise);
  for (const node of [...cluster.nameServers, ...cluster.controllers, java]) node.start();
  await cluster.until('Java leads', 30_000, () => cluster.master === java);
  await cluster.start();
  const admin = new Admin({ host: cluster.client('tool'), nameServers: cluster.namesrvAddress, credentials });
  const wait = <T>(work: Promise<T>): Promise<T> => settle(cluster, work);
  return {
    cluster,
    java,
    ours,
    disguise,
    admin,
    wait,
    async ourUsers(): Promise<string[]> {
      const { users } = await wait(exportUsers(admin, ours.address));
      return users.map((user) => {
        const resources = user.policies.flatMap(({ entries }) => entries.map(({ resource }) => resource));
        return [user.username, user.password, ...resources].join(' ');
      });
    },
    async findings(): Promise<string[]> {
      const { findings } = await wait(admin.doctor({ gracePeriodMs: 0 }));
      return findings.filter(({ kind }) => kind.includes('users')).map(({ what }) => what);
    },
    risks: (node: Node) => wait(admin.stopRisks(node.address)),
    async failOver(from: Node): Promise<void> {
      from.crash();
      await cluster.until('a failover', 30_000, () => cluster.master !== undefined);
      await cluster.start();
      await cluster.world.run(POLL_MS);
    },
  };
}

const COPIED = ['shop old Topic:A', 'temp old Topic:A'];
const refusal = (text: RegExp) => [{ kind: 'users', text: expect.stringMatching(text) }];

it('copies the users before the slave is in sync, and then their changes, also those made while it was down', async () => {
  const group = await mixedGroup();
  const { cluster, java, ours, disguise } = group;
  expect(await group.ourUsers()).toEqual(COPIED);
  expect([await group.findings(), await group.risks(java), await group.risks(ours)]).toEqual([[], [], []]);

  disguise.users.updateUser('shop', { password: 'new' });
  expect(await group.risks(java)).toEqual(refusal(/policies of shop;/));
  await cluster.world.run(POLL_MS);
  expect(await group.risks(java)).toEqual([]);

  ours.crash();
  disguise.users.deleteUser('temp');
  await cluster.start();
  await cluster.world.run(POLL_MS);
  await group.failOver(java);
  expect(await group.ourUsers()).toEqual(['shop new Topic:A']);
});

it.each([
  ['a denial', GET_BROKER_CONFIG, { code: ResponseCode.NO_PERMISSION }, /failed with 16/],
  ['a failure to list the users', AUTH_LIST_USER, FAILED, /try again later/],
  ['a failure to list the policies', AUTH_LIST_ACL, FAILED, /try again later/],
  ['an empty list', AUTH_LIST_USER, { code: 0 }, /lists no user/],
  ['a user without a password', AUTH_LIST_USER, listing([{ username: 'shop' }]), /shop is invalid/],
  ['an invalid rule', AUTH_LIST_ACL, listing([{ subject: 'User:shop', policies: allowing('Topic:a*b') }]), /a\*b/],
])('changes nothing after %s, and refuses the stop of the master only', async (_, code, response, reason) => {
  const group = await mixedGroup();
  const { cluster, java, ours, disguise } = group;
  disguise.users.deleteUser('temp');
  disguise.responses.set(code, response);
  await cluster.world.run(POLL_MS);
  disguise.responses.clear();
  expect(await group.ourUsers()).toEqual(COPIED);
  expect(await group.findings()).toEqual([expect.stringMatching(reason)]);
  expect(await group.risks(java)).toEqual(refusal(reason));
  expect(await group.risks(ours)).toEqual([]);

  await cluster.world.run(POLL_MS);
  expect(await group.ourUsers()).toEqual(['shop old Topic:A']);
  expect(await group.risks(java)).toEqual([]);
});

it('replicates although the users have never been copied', async () => {
  const group = await mixedGroup(({ responses }) => responses.set(AUTH_LIST_USER, FAILED));
  expect(await group.risks(group.java)).toEqual(refusal(/Move the users/));
});

it.each([
  ['ACL 2.0', 'authenticationMetadataProvider', AUTH_LIST_USER, []],
  ['policies', 'authorizationMetadataProvider', AUTH_LIST_ACL, ['shop old', 'temp old']],
])('finds no problem with a master without %s', async (_, key, code, expected) => {
  const group = await mixedGroup(({ keys, responses }) => {
    keys[key] = '';
    responses.set(code, FAILED);
  });
  expect(await group.ourUsers()).toEqual(expected);
  expect([await group.findings(), await group.risks(group.java)]).toEqual([[], []]);
});

it("keeps our master's changes under a stale Java master, and refuses to lose them until they are imported", async () => {
  const group = await mixedGroup();
  const { cluster, java, ours, admin, wait } = group;
  const changed = ['added first', 'shop new Topic:B'];
  await group.failOver(java);
  await wait(admin.access.createUser(ours.address, { username: 'added', password: 'first' }));
  await wait(admin.access.updateUser(ours.address, { username: 'shop', password: 'new' }));
  await wait(admin.access.createAcl(ours.address, { subject: 'User:shop', policies: allowing('Topic:B') }));
  await wait(admin.access.deleteAcl(ours.address, 'User:shop', 'Topic:A'));
  expect(await group.risks(java)).toEqual([]);
  await wait(admin.access.deleteUser(ours.address, 'temp'));
  expect(await group.risks(ours)).toEqual(refusal(/added, shop, temp.*exportUsers.*importUsers/));
  // A tool cannot tell a deleted user from one that was never copied.
  expect(await group.risks(java)).toEqual(refusal(/temp.*importUsers/));

  await group.failOver(ours);
  expect(await group.ourUsers()).toEqual(changed);
  expect(await group.findings()).toEqual([expect.stringContaining('added, shop, temp')]);
  expect(await group.risks(ours)).toEqual(refusal(/added, shop, temp/));

  const saved = await wait(exportUsers(admin, ours.address));
  const importAt = (node: Node) => wait(importUsers(admin, node.address, saved, async () => {}));
  await expect(importAt(ours)).rejects.toThrow('is not a master');
  expect(await importAt(java)).toEqual({ written: ['added', 'shop'], deleted: ['temp'] });
  await cluster.world.run(POLL_MS);
  expect(await group.ourUsers()).toEqual(changed);
  expect([await group.findings(), await group.risks(java), await group.risks(ours)]).toEqual([[], [], []]);
});

it('refuses to stop the Java slave of a master that has never got its users, unless it cannot list them', async () => {
  const group = await mixedGroup(({ responses }) => responses.set(AUTH_LIST_ACL, FAILED));
  await group.failOver(group.java);
  expect(await group.risks(group.java)).toEqual([]);
  group.disguise.responses.clear();
  await group.wait(group.admin.access.createUser(group.ours.address, { username: 'shop', password: 'old' }));
  expect(await group.risks(group.java)).toEqual(refusal(/shop, temp/));
});

it('refuses to stop the only one of our slaves that knows of a change', async () => {
  const group = await mixedGroup(undefined, 3);
  const { cluster, java, ours, admin, wait } = group;
  const absent = cluster.brokers[2] as Node;
  const untilMembers = (count: number) =>
    cluster.until(`${count} members`, 60_000, () => cluster.groupState()?.syncStateSet.length === count);
  absent.kill();
  await untilMembers(2);
  java.kill();
  await cluster.until('ours leads', 30_000, () => cluster.master === ours);
  await wait(admin.access.deleteUser(ours.address, 'temp'));
  java.start();
  await untilMembers(2);
  await cluster.world.run(POLL_MS);

  await group.failOver(ours);
  expect(await group.risks(ours)).toEqual(refusal(/temp/));
  expect(await group.risks(java)).toEqual(refusal(/temp/));
  expect(await group.risks(absent)).toEqual([]);
});

it.each([
  ['warns of', 'only the initial user', ACCESS, true, []],
  ['ignores', 'another user', ACCESS, true, ['shop']],
  ['ignores', 'no access control', {}, true, []],
  ['does not invent', 'a store of its own', ACCESS, false, []],
])("%s Java's user database with %s", async (verb, _, keys, hasDatabase, usernames) => {
  const brokerProperties = { ...keys, initAuthenticationUser: '{"username":"admin","password":"first"}' };
  const cluster = new SimulatedCluster({ seed: 1, brokers: 1, controllers: 1, brokerProperties });
  const [node] = cluster.brokers as [Node];
  await cluster.start();
  const admin = new Admin({ host: cluster.client('tool'), nameServers: cluster.namesrvAddress, credentials });
  for (const username of usernames) {
    await settle(cluster, admin.access.createUser(node.address, { username, password: 'secret' }));
  }
  if (hasDatabase) coreOf(node).host.files.makeDirs('/store/config/users');
  await cluster.world.run(1000);
  node.start();
  await cluster.world.run(1000);
  expect(cluster.world.trace.join().includes("RocketMQ's user database")).toBe(verb === 'warns of');
});
