import { World } from '@batonmq/simulator';
import { MasterTable } from './master-table';
import type { NameServers } from './name-servers';

function setUp() {
  const world = new World({ seed: 1 });
  let groups: object[] = [];
  const nameServers = { clusterInfo: () => Promise.resolve({ groups, clusterAddrTable: {} }), resolveAhead() {} };
  const table = new MasterTable(world.machine('proxy').boot(), nameServers as unknown as NameServers);
  /** Lets the name servers list these replicas of the group `a`, by broker id, and then lets time pass. */
  const list = async (brokerAddrs: Record<number, string> | undefined, thenMs = 1000): Promise<string | undefined> => {
    groups = brokerAddrs === undefined ? [] : [{ brokerName: 'a', brokerAddrs }];
    await table.refresh();
    world.after(thenMs, () => {});
    await world.run(thenMs);
    return table.groups.get('a')?.state;
  };
  return { table, list };
}

it('counts the time without a master through both states that lack one', async () => {
  const { table, list } = setUp();
  expect([await list({ 0: 'one' }), table.masterlessMs('a')]).toEqual(['listed', 0]);
  expect([await list({ 2: 'two' }), table.masterlessMs('a')]).toEqual(['masterless', 1000]);
  expect([await list(undefined), table.masterlessMs('a')]).toEqual(['unlisted', 2000]);
  expect(table.unlistedMaster('a', undefined)).toBeUndefined();
  expect([await list({ 0: 'two' }), table.masterlessMs('a')]).toEqual(['listed', 0]);
});

it('keeps the last master of an unlisted group for each user, until a request of that user fails', async () => {
  const { table, list } = setUp();
  await list({ 0: 'one' });
  await list(undefined);
  table.noteFailure('a', 'alice');
  await list(undefined);
  expect(['alice', 'bob'].map((user) => table.unlistedMaster('a', user))).toEqual([undefined, 'one']);
});

it('forgets a group that stays unlisted', async () => {
  const { table, list } = setUp();
  await list({ 0: 'one' });
  await list(undefined, 601_000);
  expect([await list(undefined), table.masterlessMs('a')]).toEqual([undefined, undefined]);
});
