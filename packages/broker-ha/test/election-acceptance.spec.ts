import { Requests } from '@batonmq/protocol';
import { RequestCode, writeJson, type RemotingCommand } from '@batonmq/remoting';
import { Group } from './world/group';

/** What must be synced or confirmed before a broker acknowledges alone (known-losses: lazy-flush). */

async function formed(seed: number, count = 3): Promise<Group> {
  const group = new Group({ seed }, count);
  await group.form();
  return group;
}

/** Blocks syncs of this log until `release`. */
function holdSyncs(group: Group, id: number): { held: number; release(): void } {
  const { log } = group.byId(id);
  const releases: (() => void)[] = [];
  const state = {
    held: 0,
    release: () => {
      log.holdSync = undefined;
      for (const release of releases.splice(0)) release();
    },
  };
  log.holdSync = (release) => {
    state.held += 1;
    releases.push(release);
  };
  return state;
}

it('the elected broker serves only after accepting its election', async () => {
  const group = await formed(11);
  group.controller.outcome = ({ code }) => (code === RequestCode.CONTROLLER_ELECT_MASTER ? 'ignore' : 'respond');
  group.byId(1).machine.kill();
  await group.until('2 is elected', () => group.state.masterId === 2, 2000);
  await group.world.run(1500);
  expect(group.master()).toBeUndefined();
  expect(group.byId(2).roles.filter((role) => role.startsWith('master'))).toEqual([]);
  group.controller.outcome = () => 'respond';
  await group.until('2 is master', () => group.master()?.name === 'b2', 8000);
});

it('the elected broker syncs its log before accepting', async () => {
  const group = await formed(12);
  const syncs = holdSyncs(group, 2);
  const asked = (): number => group.controller.seen.get(RequestCode.CONTROLLER_ELECT_MASTER) ?? 0;
  const before = asked();
  group.byId(1).machine.kill();
  await group.until('2 is elected and syncs', () => group.state.masterId === 2 && syncs.held > 0, 2000);
  await group.world.run(500);
  expect(asked()).toBe(before);
  syncs.release();
  await group.until('2 is master', () => group.master()?.name === 'b2', 2000);
  expect(asked()).toBeGreaterThan(before);
});

it('the master syncs its log before shrinking the set', async () => {
  const group = await formed(13);
  const syncs = holdSyncs(group, 1);
  group.byId(3).machine.kill();
  await group.until('the master syncs', () => syncs.held > 0, 2000);
  await group.world.run(500);
  expect(group.state.set).toEqual([1, 2, 3]);
  syncs.release();
  await group.until('3 is out', () => group.state.set.length === 2, 2000);
});

it('while the set may be shrinking, an acknowledgement needs a local sync', async () => {
  const group = await formed(14);
  group.byId(3).machine.kill();
  const syncs = holdSyncs(group, 1);
  await group.until('the master syncs', () => syncs.held > 0, 2000);
  void group.byId(3).boot();
  group.sendEverywhere();
  const { log } = group.byId(1);
  await group.until('3 has it', () => group.byId(3).log?.maxOffset() === log.maxOffset(), 3000);
  await group.world.run(100);
  expect(group.acks).toEqual([]);
  syncs.release();
  await group.until('the ack', () => group.acks.length === 1, 1000);
});

it('a lost tail is reported in every heartbeat until the replica has caught up', async () => {
  const group = await formed(16);
  let isLost = true;
  group.eachReplica = ({ log }) =>
    void Object.assign(log, {
      unsyncedTailLost: () => isLost,
      clearLostTail: () => {
        isLost = false;
      },
    });
  const told: unknown[] = [];
  group.byId(3).machine.kill();
  await group.world.run(10);
  group.controller.outcome = ({ code, extFields }) => {
    if (code === RequestCode.BROKER_HEARTBEAT && extFields['brokerId'] === '3') told.push(extFields['hasLostTail']);
    return 'respond';
  };
  group.world.partition(['b1'], ['b3']);
  void group.byId(3).boot();
  await group.world.run(2000);
  expect([new Set(told), isLost]).toEqual([new Set(['true']), true]);
  group.world.heal();
  await group.until('3 has caught up', () => told.at(-1) === undefined, 10_000);
  expect(isLost).toBe(false);
});

it('an assignment for the previous process is ignored before registration', async () => {
  const group = await formed(15);
  group.controller.outcome = ({ code }) => (code === RequestCode.CONTROLLER_REGISTER_BROKER ? 'ignore' : 'respond');
  group.byId(1).machine.kill();
  void group.byId(1).boot();
  await group.until('2 is master', () => group.master()?.name === 'b2', 3000);
  const { service } = group.byId(1);
  const header = { masterBrokerId: 1, masterAddress: '10.1.0.1:10911', masterEpoch: 1, syncStateSetEpoch: 3 };
  const extFields = Requests.NotifyBrokerRoleChanged.header.encode(header);
  service.handleRoleChanged({ extFields, body: writeJson({ syncStateSet: [1, 2, 3] }) } as unknown as RemotingCommand);
  await group.world.run(200);
  expect(service.state().role).toBe('none');
  group.controller.outcome = () => 'respond';
  await group.until('1 follows', () => service.state().role === 'slave', 5000);
});
