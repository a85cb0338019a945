import { holdNext, withCode } from '../../test/stubs/calls';
import { FILE_SIZE, stubLog } from '../../test/stubs/stub-log';
import { CONFIRMED, LOG_END, MASTER, MASTER_END, slaveWith } from '../../test/stubs/stub-slave';

const COMMON_END = 80;
const BODY = { bodyBytes: 10 };
const BODY_END = LOG_END + BODY.bodyBytes;
const SHORT_INTERVALS = { haSendHeartbeatInterval: 200, haHousekeepingInterval: 1000 };

describe('the first report', () => {
  it('follows the truncation of the log, as does the removal of its epochs', async () => {
    const { log, epochs, handshake, reports, connection, settle } = slaveWith();
    epochs.append(2, COMMON_END);
    const finishTruncation = holdNext(log.truncate);
    await handshake(COMMON_END);
    expect(epochs.lastEpoch()).toBe(2);
    expect(reports()).toEqual([]);
    expect(connection().isPaused).toBe(true);

    finishTruncation();
    await settle();
    expect(epochs.lastEpoch()).toBe(1);
    expect(reports()).toEqual([COMMON_END]);
    expect(connection().isPaused).toBe(false);
  });

  it('follows a sync under SYNC_FLUSH', async () => {
    const { log, handshake, reports, settle } = slaveWith();
    log.useSyncFlush();
    log.offsets.durable = CONFIRMED;
    const finishSync = holdNext(log.sync);
    await handshake();
    expect(reports()).toEqual([]);

    finishSync();
    await settle();
    expect(reports()).toEqual([LOG_END]);
  });

  it('follows the copy of the tables, however long that takes', async () => {
    const { ports, handshake, reports, world, settle } = slaveWith(SHORT_INTERVALS);
    const finishCopy = holdNext(ports.beforeTransfer);
    await handshake();
    await world.run(2 * SHORT_INTERVALS.haHousekeepingInterval);
    expect(reports()).toEqual([]);

    finishCopy();
    await settle();
    expect(reports()).toEqual([LOG_END]);
  });

  it.each(['truncate', 'fetchChecksum', 'beforeTransfer'] as const)('is not sent if %s fails', async (step) => {
    const { log, ports, handshake, reports, connection } = slaveWith();
    const steps = { ...log, ...ports };
    steps[step].mockRejectedValue(new Error('failed'));

    await handshake(COMMON_END);

    expect(reports()).toEqual([]);
    expect(connection().closed).toBe(true);
  });
});

describe('received bytes', () => {
  it('are acknowledged and confirmed only once they are written', async () => {
    const { log, handshake, packet, reports } = slaveWith();
    await handshake();
    packet(BODY);
    packet({ confirmOffset: MASTER_END });
    expect(reports()).toEqual([LOG_END]);
    expect(log.confirmOffset()).toBe(LOG_END);

    log.write();
    expect(reports()).toEqual([LOG_END, BODY_END]);
    expect(log.confirmOffset()).toBe(BODY_END);
  });

  it('are acknowledged under SYNC_FLUSH only once they are synced, even by heartbeats', async () => {
    const { log, handshake, packet, reports, world } = slaveWith(SHORT_INTERVALS);
    log.useSyncFlush();
    await handshake();
    packet(BODY);
    log.write();
    await world.run(SHORT_INTERVALS.haSendHeartbeatInterval);
    expect(reports()).toEqual([LOG_END, LOG_END]);

    await log.sync();
    expect(reports().at(-1)).toBe(BODY_END);
  });

  it("do not move the confirm offset while the master's is lower", async () => {
    const { log, handshake, packet } = slaveWith();
    await handshake();

    packet({ ...BODY, confirmOffset: CONFIRMED - 1 });
    log.write();

    expect(log.confirmOffset()).toBe(CONFIRMED);
  });

  it.each([LOG_END - 1, LOG_END + 1])('are rejected at offset %i, where the log does not end', async (offset) => {
    const { log, handshake, packet, connection } = slaveWith();
    await handshake();

    packet({ ...BODY, offset });

    expect(connection().closeReason).toEqual(withCode('HA_PROTOCOL'));
    expect(log.maxOffset()).toBe(LOG_END);
  });

  it('are rejected before the handshake', async () => {
    const { log, follow, packet, connection } = slaveWith();
    await follow();

    packet(BODY);

    expect(connection().closeReason).toEqual(withCode('HA_PROTOCOL'));
    expect(log.maxOffset()).toBe(LOG_END);
  });

  it('may begin anywhere in an empty log', async () => {
    const { log, epochs, handshake, packet } = slaveWith({}, stubLog(0));
    await handshake();

    packet({ ...BODY, offset: FILE_SIZE });

    expect(log.minOffset()).toBe(FILE_SIZE);
    expect(epochs.entries).toEqual([{ epoch: MASTER.epoch, startOffset: LOG_END }]);
  });

  it('are not appended if their epoch cannot be stored', async () => {
    const { log, machine, handshake, packet } = slaveWith();
    await handshake();
    machine.disk.failWrites('FILE_IO');

    packet(BODY);

    expect(log.maxOffset()).toBe(LOG_END);
  });

  it('wait for retention only if they are a backlog', async () => {
    const { log, handshake, packet, connection, settle } = slaveWith();
    log.copiedBacklog = async () => {};
    await handshake();

    packet({ ...BODY, confirmOffset: BODY_END });
    expect(connection().isPaused).toBe(true);

    await settle();
    packet({ ...BODY, confirmOffset: MASTER_END });
    expect(connection().isPaused).toBe(false);

    packet({ ...BODY, confirmOffset: MASTER_END + FILE_SIZE });
    expect(connection().isPaused).toBe(true);
  });
});

it('records an epoch only when the log has reached its start', async () => {
  const { epochs, handshake, packet } = slaveWith();
  await handshake(BODY_END);

  packet({ ...BODY, epochStart: BODY_END });
  expect(epochs.lastEpoch()).toBe(1);

  packet({ epochStart: BODY_END });
  expect(epochs.lastEpoch()).toBe(MASTER.epoch);
});

it('has caught up only with the last byte that the master had at the handshake', async () => {
  const { log, ports, handshake, packet } = slaveWith();
  await handshake();

  packet({ bodyBytes: MASTER_END - LOG_END - 1 });
  log.write();
  expect(ports.onCaughtUp).not.toHaveBeenCalled();

  packet({ bodyBytes: 1 });
  log.write();
  expect(ports.onCaughtUp).toHaveBeenCalledTimes(1);
});

it('truncates nothing for a second handshake response', async () => {
  const { log, handshake, connection } = slaveWith();
  await handshake();

  await handshake(COMMON_END);

  expect(connection().closeReason).toEqual(withCode('HA_PROTOCOL'));
  expect(log.truncate).not.toHaveBeenCalled();
});

it('closes the connection when the master has been silent for haHousekeepingInterval', async () => {
  const { handshake, packet, connection, world, ports } = slaveWith(SHORT_INTERVALS);
  await handshake();
  const first = connection();
  await world.run(900);

  packet();
  await world.run(900);
  expect(first.closed).toBe(false);

  await world.run(200);
  expect(first.closed).toBe(true);
  expect(ports.onLost).toHaveBeenCalledTimes(1);
});

it('stops acknowledging as a full member when the replica becomes incomplete', async () => {
  const { log, ports, handshake, packet, reports } = slaveWith();
  await handshake();

  ports.isComplete.mockReturnValue(false);
  packet({ bodyBytes: MASTER_END - LOG_END });
  log.write();

  expect(reports()).toEqual([LOG_END]);
  expect(ports.onCaughtUp).not.toHaveBeenCalled();
});

it('replaces an empty epoch by the one that follows it', async () => {
  const { epochs, handshake, packet } = slaveWith();
  await handshake();
  packet();

  packet({ ...BODY, epoch: MASTER.epoch + 1 });

  expect(epochs.entries.map(({ epoch }) => epoch)).toEqual([1, MASTER.epoch + 1]);
});

it('appends nothing under a known epoch with another start', async () => {
  const { log, handshake, packet, connection } = slaveWith();
  await handshake();

  packet({ ...BODY, epoch: 1, epochStart: LOG_END });

  expect(connection().closeReason).toEqual(withCode('HA_EPOCH_ORDER'));
  expect(log.maxOffset()).toBe(LOG_END);
});
