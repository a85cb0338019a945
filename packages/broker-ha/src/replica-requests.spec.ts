import { ResponseCode, readJson } from '@batonmq/remoting';
import { FILE_SIZE } from '../test/stubs/stub-log';
import { OWN_ID, command } from '../test/stubs/stub-remoting';
import { AS_MASTER, AS_SLAVE, CONFIRMED, EPOCH, LOG_END, runningService } from '../test/stubs/stub-service';
import { fetchChecksum, fetchHaInfo } from './replication/master-queries';

async function remotingTo(assignment: typeof AS_MASTER) {
  const { service, remoting, peers } = await runningService(assignment, { sharedSettings: 'settings' });
  peers.haInfo.mockImplementation(async (fields) => command((await service.exchangeHaInfo(command(fields))).header));
  return remoting;
}

it('a master tells a slave all that it needs to compare the logs', async () => {
  const remoting = await remotingTo(AS_MASTER);

  expect(await fetchChecksum(remoting, 'broker-2:10911', CONFIRMED)).toBe(CONFIRMED);
  expect(await fetchHaInfo(remoting, 'broker-2:10911')).toEqual({
    haAddress: 'broker-2:10912',
    sendsHeldLog: true,
    commitLogFileSize: FILE_SIZE,
    sharedSettings: 'settings',
    logStart: 0,
    historyId: 'ours',
  });
});

it('a slave tells no HA address', async () => {
  const remoting = await remotingTo(AS_SLAVE);

  expect(await fetchHaInfo(remoting, 'broker-2:10911')).toBeUndefined();
});

it.each([
  ['echoes a proof for its own id', OWN_ID, true],
  ['echoes no proof for another id', OWN_ID + 1, false],
])('a slave %s', async (_name, provenBrokerId, linkProven) => {
  const { service } = await runningService();

  const { header } = await service.exchangeHaInfo(command({ linkProof: 42, masterBrokerId: 1, provenBrokerId }));

  expect(header).toMatchObject({ linkProven });
});

it.each([
  ['an earlier epoch', EPOCH - 1, ResponseCode.CONTROLLER_INVALID_MASTER],
  ['a later epoch', EPOCH + 1, ResponseCode.CONTROLLER_INVALID_MASTER],
  ['a successor outside the set', EPOCH, ResponseCode.SYSTEM_BUSY],
])('a master rejects a transfer for %s', async (_name, masterEpoch, code) => {
  const { service } = await runningService(AS_MASTER);

  expect(await service.transferMastership(command({ masterEpoch, successorId: 1 }))).toMatchObject({ code });
});

it('a notification without a set changes no role', async () => {
  const { service } = await runningService(AS_MASTER);

  service.handleRoleChanged(command({ masterBrokerId: 1, masterEpoch: EPOCH + 1 }));

  expect(service.canAccept()).toBe('ok');
});

it("the epoch cache gives a controller the replica's id and offsets", async () => {
  const { service } = await runningService();

  expect(readJson(service.epochCache())).toMatchObject({
    brokerId: OWN_ID,
    brokerControllerId: OWN_ID,
    epochList: [{ epoch: 1, startOffset: 0 }],
    maxOffset: LOG_END,
    acknowledgedOffset: CONFIRMED,
  });
});
