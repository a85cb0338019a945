import { missingFileRisks } from '../../missing-files';
import type { Snapshot } from '../snapshot';
import { groupsThatCouldKeepFiles, ignoredReserveTimes, incompleteKeptFiles } from './kept-files';
import { findIncompleteReplicas, missingFiles } from './missing-files';

type Status = Record<string, string> | undefined;

const baton = (keptFiles: string, logStart = 0, more = {}): Status => ({
  batonmqRelease: '0.2.0',
  batonmqFormatVersion: '4',
  keptFiles,
  commitLogMinOffset: String(logStart),
  ...more,
});
const java = (logStart = 0): Status => ({ commitLogMinOffset: String(logStart) });
const tiered = baton('off', 0, { tieredBehindMs: '0' });

/** The group `a`, with the brokers `master` and `slave`. A slave without a status is known only to the controllers. */
function group(master: Status, slave: Status, { isInSync = true, attributes = {} } = {}): Snapshot {
  const brokers = Object.entries({ master, slave }).flatMap(([address, status], brokerId) => {
    const config = new Map([['enableControllerMode', 'true']]);
    const broker = { brokerName: 'a', brokerId, address, config, topics: [{ topicName: 'audit', attributes }] };
    return status === undefined ? [] : [{ ...broker, status: new Map(Object.entries(status)) }];
  });
  const replicas = [{ brokerAddress: 'master' }, { brokerAddress: 'slave' }];
  const members = isInSync ? 2 : 1;
  const replicaGroups = new Map([['a', { inSync: replicas.slice(0, members), notInSync: replicas.slice(members) }]]);
  return { brokers, replicaGroups } as unknown as Snapshot;
}

const kindsOf = (cluster: Snapshot): string[] =>
  [groupsThatCouldKeepFiles, ignoredReserveTimes, incompleteKeptFiles].flatMap((check) =>
    check(cluster).map(({ kind }) => kind),
  );
const reserving = { attributes: { 'reserve.time': '5' } };

it.each([
  ['could keep files', group(baton('off'), baton('off')), ['keeps-no-files']],
  ['keeps files', group(baton('unused'), baton('unused'), reserving), []],
  ['has a Java slave', group(baton('off'), java()), []],
  ['has a slave that is down', group(baton('off'), undefined), []],
  ['has tiered storage', group(tiered, tiered), []],
  ['ignores a reserve.time', group(baton('off'), java(), reserving), ['reserve-time-ignored']],
  ['has a reserve.time and tiered storage', group(tiered, tiered, reserving), ['reserve-time-tiered']],
  ['has an incomplete member', group(baton('complete'), baton('incomplete')), ['kept-files-incomplete']],
  ['has a joining replica', group(baton('complete'), baton('incomplete'), { isInSync: false }), []],
])('a group that %s', (_, cluster, kinds) => expect(kindsOf(cluster)).toEqual(kinds));

it.each([
  ['a complete slave whose log begins later', baton('complete', 900), [], []],
  [
    'a Java slave whose log begins earlier',
    java(100),
    ['missing-kept-files'],
    ["slave lacks this broker's messages in"],
  ],
  ['a Java slave whose log begins later', java(900), ['missing-kept-files'], ['below offset 900, with messages in']],
  ['an incomplete slave', baton('incomplete', 500), [], ["slave lacks this broker's messages in kept files"]],
])('compares a master that has kept files with %s', async (_, slave, kinds, risks) => {
  const cluster = group(baton('complete', 500), slave);
  const brokers = {
    status: async (address: string) => cluster.brokers.find((one) => one.address === address)!.status!,
    missingFiles: jest.fn(async (..._: unknown[]) => ({
      unexpiredFiles: 1,
      neededFiles: 1,
      messages: ['messages in kept files'],
    })),
  };
  const incompleteReplicas = await findIncompleteReplicas(brokers, cluster.brokers, cluster.replicaGroups);
  expect(missingFiles({ ...cluster, incompleteReplicas }).map(({ kind }) => kind)).toEqual(kinds);
  const found = await missingFileRisks(brokers, { address: 'master', isMaster: true }, ['slave']);
  expect(found.map(({ text }) => text)).toEqual(risks.map((text) => expect.stringContaining(text)));
  expect(brokers.missingFiles.mock.calls.map(([address]) => address)).toEqual(
    risks.flatMap(() => ['master', 'master']),
  );
});
