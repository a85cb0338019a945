import { Group } from './world/group';
import { UntrustedPeer, type PeerBehavior } from './world/untrusted-peer';

/** Any peer that can reach the HA port can claim any replica id. */

const MASTER = '10.1.0.1';

async function formed(seed: number, count = 2): Promise<Group> {
  const group = new Group({ seed }, count);
  await group.form();
  return group;
}

function untrustedPeersIn(group: Group, count = 1): UntrustedPeer[] {
  const host = group.world.machine('untrusted', { address: '10.1.0.66' }).boot();
  return Array.from({ length: count }, () => new UntrustedPeer(host));
}

async function visit(group: Group, id: number, manner: PeerBehavior): Promise<UntrustedPeer> {
  const [untrustedPeer] = untrustedPeersIn(group) as [UntrustedPeer];
  void untrustedPeer.visit(MASTER, id, manner);
  await group.until('the untrusted peer is connected', () => untrustedPeer.connected, 1000);
  return untrustedPeer;
}

const warnings = (group: Group, about: string): number =>
  group.world.trace.filter((line) => line.includes('replica identity not verified') && line.includes(about)).length;

async function sendAndAck(group: Group): Promise<void> {
  const before = group.acks.length;
  group.sendEverywhere();
  await group.until('an ack', () => group.acks.length > before, 3000);
}

it('a peer that impersonates a hung slave cannot acknowledge or read messages', async () => {
  const group = await formed(1);
  group.byId(2).machine.freeze(20_000);
  const untrustedPeer = await visit(group, 2, 'says-all');
  for (let i = 0; i < 20; i++) group.sendEverywhere();
  // Later the controller shrinks the set, and the master continues alone.
  await group.world.run(400);
  expect([group.acks, group.state.set]).toEqual([[], [1, 2]]);
  expect(untrustedPeer.stolen).toBe(0);
  await group.until('it is disconnected', () => !untrustedPeer.connected, 5000);
  expect(warnings(group, 'does not respond')).toBe(1);
});

it('a second connection with the id of a live slave does not affect that slave', async () => {
  const group = await formed(2);
  const setEpoch = group.state.setEpoch;
  const untrustedPeer = await visit(group, 2, 'mute');
  for (let i = 0; i < 20; i++) {
    await sendAndAck(group);
    await group.world.run(100);
  }
  expect(untrustedPeer.connected).toBe(false);
  expect([group.state.set, group.state.setEpoch]).toEqual([[1, 2], setEpoch]);
  expect(warnings(group, 'was a store directory copied')).toBe(1);
});

it('an unregistered id does not block a returning slave', async () => {
  const group = await formed(3);
  group.byId(2).machine.kill();
  await group.until('set of one', () => group.state.set.length === 1, 1000);
  const untrustedPeer = await visit(group, 800, 'says-all');
  void group.byId(2).boot();
  await group.until('2 is back', () => group.state.set.length === 2, 3000);
  expect(untrustedPeer.connected).toBe(false);
  expect(warnings(group, 'does not know that id')).toBe(1);
});

it('logs a peer that claims the id of the master', async () => {
  const group = await formed(4);
  const untrustedPeer = await visit(group, 1, 'says-all');
  await group.until('it is disconnected', () => !untrustedPeer.connected, 1000);
  expect(warnings(group, 'id of this master')).toBe(1);
});

it('repeated untrusted connections do not flood the log', async () => {
  const group = await formed(8);
  const [untrustedPeer] = untrustedPeersIn(group) as [UntrustedPeer];
  for (let i = 0; i < 100; i++) {
    void untrustedPeer.visit(MASTER, 800 + i, 'says-all');
    await group.until('it is disconnected', () => !untrustedPeer.connected, 2000);
    await group.world.run(20);
  }
  expect(group.world.trace.filter((line) => line.includes('the controller does not know')).length).toBeLessThan(3);
});

it('silent connections cannot exhaust the connection limit', async () => {
  const group = await formed(5);
  group.byId(2).machine.kill();
  await group.until('set of one', () => group.state.set.length === 1, 1000);
  const untrustedPeers = untrustedPeersIn(group, 100);
  for (const untrustedPeer of untrustedPeers) void untrustedPeer.visit(MASTER, 0, 'silent');
  await group.until('all are connected', () => untrustedPeers.every((one) => one.connected), 1000);
  void group.byId(2).boot();
  await group.until('2 is back', () => group.state.set.length === 2, 900);
  await group.until('all are disconnected', () => untrustedPeers.every((one) => !one.connected), 1500);
});

it('a flood does not evict the unverified connection of another address', async () => {
  const group = await formed(10);
  const early = new UntrustedPeer(group.world.machine('early', { address: '10.1.0.3' }).boot());
  void early.visit(MASTER, 0, 'silent');
  await group.world.run(100);
  const flood = untrustedPeersIn(group, 300);
  let arrived = 0;
  for (const untrustedPeer of flood) void untrustedPeer.visit(MASTER, 0, 'silent').then(() => arrived++);
  const isAtLimit = (): boolean => arrived === 300 && flood.filter((one) => one.connected).length < 100;
  await group.until('the excess is closed', isAtLimit, 800);
  expect(early.connected).toBe(true);
});

it('trusts a slave that does not support proofs, such as a Java broker', async () => {
  const group = new Group({ seed: 6 }, 2);
  group.byId(2).provesLinks = false;
  await group.form();
  await sendAndAck(group);
  expect(group.state.set).toEqual([1, 2]);
});

it('sends a Java slave an epoch only with its first byte', async () => {
  const group = new Group({ seed: 9 }, 3);
  group.byId(3).provesLinks = false;
  await group.form();
  const epochs = (): string | undefined =>
    group.byId(3).host.files.readAll('/store/epochFileCheckpoint')?.toString().split('\n').slice(2).join(' ').trim();
  expect(epochs()).toBeUndefined();
  group.controller.elect(undefined, 2);
  await group.until('the set is complete', () => group.state.set.length === 3, 3000);
  expect(epochs()).toBeUndefined();
  await sendAndAck(group);
  expect(epochs()).toBe('2-0');
});

it('verifies a returning slave by its cached address during a controller outage', async () => {
  const group = await formed(7);
  group.world.partition(['ctl'], ['b1', 'b2']);
  group.world.partition(['b1'], ['b2']);
  await group.world.run(1000);
  group.world.heal();
  group.world.partition(['ctl'], ['b1', 'b2']);
  await group.until('2 follows', () => group.byId(2).service.state().transferring, 8000);
  await sendAndAck(group);
});

describe('with access control', () => {
  it.each([
    ['is rejected', '10.9.9.9', false],
    ['is trusted from a listed address', '10.1.0.2', true],
  ])('a slave that cannot prove its identity %s', async (_what, trusted, isTrusted) => {
    const group = new Group({ seed: 9 }, 2);
    group.byId(2).provesLinks = false;
    group.eachReplica = ({ service }) => service.trustOnly((remote) => remote.startsWith(`${trusted}:`));
    const formed = await group.form().then(
      () => true,
      () => false,
    );
    expect([formed, group.state.set]).toEqual(isTrusted ? [true, [1, 2]] : [false, [1]]);
    if (!isTrusted) expect(warnings(group, 'add its address to haTrustedAddresses')).toBeGreaterThan(0);
  });
});
