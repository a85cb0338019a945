import { holdNext, withCode } from '../../test/stubs/calls';
import { stubLog } from '../../test/stubs/stub-log';
import { CONFIRMED, HA_INFO, LOG_END, MASTER, slaveWith } from '../../test/stubs/stub-slave';
import type { PollExtensions } from '../controller/controller-session';
import type { HaOptions } from '../options';

const ONE_COPY = { allAckInSyncStateSet: false, inSyncReplicas: 1 };
const TWO_COPIES = { allAckInSyncStateSet: false, inSyncReplicas: 2 };
const OTHER_CHECKSUM = 12_345;
type Case = [string, Partial<HaOptions>, PollExtensions];

describe('a confirmed byte that the master lacks', () => {
  it.each<Case>([
    ['with allAckInSyncStateSet', {}, {}],
    ['with two copies, if elections compare logs', TWO_COPIES, { comparesLogs: true }],
    ['if the lossy election preceded it', {}, { lossyEpoch: 1 }],
    ['if the master may lack any part of the history', ONE_COPY, { unprovenEpoch: 2 }],
  ])('is kept %s', async (_name, options, elections) => {
    const { log, ports, handshake, connection } = slaveWith(options);
    ports.extensions.mockReturnValue(elections);

    await handshake(CONFIRMED - 1);

    expect(connection().closeReason).toEqual(withCode('HA_TRUNCATE_BELOW_CONFIRM'));
    expect(log.maxOffset()).toBe(LOG_END);
  });

  it.each<[...Case, number]>([
    ['with one copy', ONE_COPY, { comparesLogs: true, unprovenEpoch: 1 }, 0],
    ['with two copies, if elections compare no logs', TWO_COPIES, {}, 0],
    ['after a lossy election', {}, { lossyEpoch: 2 }, 1],
    ['with haTruncateBelowConfirm', { haTruncateBelowConfirm: true }, {}, 1],
  ])('is truncated and reported %s', async (_name, options, elections, confirmedBytes) => {
    const { log, ports, handshake } = slaveWith(options);
    ports.extensions.mockReturnValue(elections);

    await handshake(CONFIRMED - 1);

    expect(log.maxOffset()).toBe(CONFIRMED - 1);
    expect(ports.recordTruncation).toHaveBeenCalledWith({ epoch: 1, bytes: LOG_END - log.maxOffset(), confirmedBytes });
  });

  it('is kept if only a fresh poll shows that the master is unproven', async () => {
    const { log, ports, handshake, settle } = slaveWith(ONE_COPY);
    const finishPoll = holdNext(ports.refreshExtensions);
    await handshake(CONFIRMED - 1);

    ports.extensions.mockReturnValue({ unprovenEpoch: MASTER.epoch });
    finishPoll();
    await settle();

    expect(log.maxOffset()).toBe(LOG_END);
  });

  it.each([
    ['is kept', CONFIRMED - 1, LOG_END],
    ['differs from an unconfirmed one, which is truncated', CONFIRMED, CONFIRMED],
  ])('%s while no controller responds', async (_name, commonEnd, end) => {
    const { log, ports, handshake } = slaveWith(ONE_COPY);
    ports.refreshExtensions.mockRejectedValue(new Error('timeout'));

    await handshake(commonEnd);

    expect(log.maxOffset()).toBe(end);
  });
});

it.each([
  ['theirs', LOG_END],
  ['ours', 0],
  [undefined, 0],
])('an unconfirmed log that a master of history %p lacks ends at %i', async (historyId, end) => {
  const { log, ports, handshake } = slaveWith({}, stubLog(LOG_END, 0));
  ports.fetchHaInfo.mockResolvedValue({ ...HA_INFO, historyId });

  await handshake(0);

  expect(log.maxOffset()).toBe(end);
});

it.each([
  ['is rejected at first', 0, HA_INFO, LOG_END],
  ['is accepted after a second if it calls itself master', 1100, HA_INFO, CONFIRMED],
  ['stays rejected if only a name server calls it master', 1100, undefined, LOG_END],
])('a broker that lacks the assigned epoch %s', async (_name, waitMs, haInfo, end) => {
  const { log, ports, client, handshake, world } = slaveWith();
  ports.fetchHaInfo.mockResolvedValue(haInfo);
  await world.run(5000);
  client.follow(MASTER);
  client.setHaAddress(HA_INFO.haAddress);
  await world.run(waitMs);

  await handshake(CONFIRMED, MASTER.epoch - 1);

  expect(log.maxOffset()).toBe(end);
});

describe('records that differ although the epochs are equal', () => {
  it.each([CONFIRMED, LOG_END])('are kept if they are confirmed (up to %i)', async (confirmed) => {
    const { log, ports, handshake, connection } = slaveWith({}, stubLog(LOG_END, confirmed));
    ports.fetchChecksum.mockResolvedValue(OTHER_CHECKSUM);

    await handshake();

    expect(connection().closeReason).toEqual(withCode('HA_FOREIGN_HISTORY'));
    expect(log.maxOffset()).toBe(LOG_END);
  });

  it('are truncated if the confirmed records are equal', async () => {
    const { ports, handshake, reports } = slaveWith();
    ports.fetchChecksum.mockResolvedValueOnce(OTHER_CHECKSUM);

    await handshake();

    expect(reports()).toEqual([CONFIRMED]);
  });

  it('are kept if there is no confirmed record to compare', async () => {
    const { log, ports, handshake, connection } = slaveWith({}, stubLog(LOG_END, 0));
    log.checksumBefore.mockImplementation((offset) => (offset > 0 ? offset : undefined));
    ports.fetchChecksum.mockImplementation(async (_address, offset) => (offset > 0 ? OTHER_CHECKSUM : undefined));

    await handshake();

    expect(connection().closeReason).toEqual(withCode('HA_FOREIGN_HISTORY'));
  });

  it.each(['master', 'slave'])('are not assumed if the %s has no checksum', async (side) => {
    const { log, ports, handshake, reports } = slaveWith();
    if (side === 'master') ports.fetchChecksum.mockResolvedValue(undefined);
    else log.checksumBefore.mockReturnValue(undefined);

    await handshake();

    expect(reports()).toEqual([LOG_END]);
  });
});

describe("a log that ends before the master's begins", () => {
  const EXPIRED = { ...HA_INFO, logStart: LOG_END + 1 };

  it('is discarded without a report', async () => {
    const { ports, handshake, reports } = slaveWith();
    ports.fetchHaInfo.mockResolvedValue(EXPIRED);

    await handshake();

    expect(ports.startOver).toHaveBeenCalledTimes(1);
    expect(reports()).toEqual([]);
  });

  it.each([
    ['may be a member', true, 'ours'],
    ['has another history', false, 'theirs'],
  ])('is not even truncated if the replica %s', async (_name, mayBeMember, historyId) => {
    const { log, ports, handshake, connection } = slaveWith();
    ports.fetchHaInfo.mockResolvedValue({ ...EXPIRED, historyId });
    ports.mayBeMember.mockReturnValue(mayBeMember);

    await handshake(CONFIRMED);

    expect(connection().closeReason).toEqual(withCode('HA_LOG_EXPIRED'));
    expect(log.maxOffset()).toBe(LOG_END);
    expect(ports.startOver).not.toHaveBeenCalled();
  });

  it('is kept if the replica may have become a member during the truncation', async () => {
    const { log, ports, handshake, settle } = slaveWith();
    ports.fetchHaInfo.mockResolvedValue(EXPIRED);
    const finishTruncation = holdNext(log.truncate);
    await handshake(CONFIRMED);

    ports.mayBeMember.mockReturnValue(true);
    finishTruncation();
    await settle();

    expect(ports.startOver).not.toHaveBeenCalled();
  });
});

it.each([
  ['an empty log', 0],
  ["a log that ends where the master's begins", LOG_END],
])('%s has not expired', async (_name, end) => {
  const { ports, handshake, reports } = slaveWith({}, stubLog(end));
  ports.fetchHaInfo.mockResolvedValue({ ...HA_INFO, logStart: LOG_END });

  await handshake();

  expect(reports()).toEqual([end]);
});

it('a partial message and the epochs after it are removed before connecting', async () => {
  const { log, epochs, network, follow, settle } = slaveWith();
  epochs.append(2, LOG_END);
  log.truncateIncompleteTail.mockResolvedValue(CONFIRMED);
  const finishTruncation = holdNext(log.truncateIncompleteTail);
  await follow();
  expect(network.outgoing).toHaveLength(0);

  finishTruncation();
  await settle();
  expect(epochs.lastEpoch()).toBe(1);
  expect(network.outgoing).toHaveLength(1);
});

it('nothing is truncated for a master that lacks the epoch in which it was elected again', async () => {
  const { log, follow, handshake } = slaveWith();
  const earlierEpoch = MASTER.epoch - 1;
  await follow({ ...MASTER, epoch: earlierEpoch });
  await follow(MASTER);

  await handshake(CONFIRMED, earlierEpoch);

  expect(log.maxOffset()).toBe(LOG_END);
});
