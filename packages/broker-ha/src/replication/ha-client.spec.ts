import { holdNext, resultOf } from '../../test/stubs/calls';
import { FILE_SIZE } from '../../test/stubs/stub-log';
import { CONFIRMED, HA_INFO, LOG_END, MASTER, MASTER_END, slaveWith } from '../../test/stubs/stub-slave';
import { decodeHandshake } from '../wire/ha-codec';

const SUCCESSOR = { id: 3, address: 'successor:10911', epoch: 4 };
/** Long enough for a reconnection. */
const RETRY_MS = 300;

describe('detach', () => {
  it('stops the reports, and releases the connection, timers and listeners', async () => {
    const { client, log, ports, handshake, packet, reports, connection, settle, pendingTimers } = slaveWith();
    log.useSyncFlush();
    await handshake();
    packet({ bodyBytes: 10 });

    client.detach();
    log.write();
    await log.sync();
    await settle();

    expect(reports()).toEqual([LOG_END]);
    expect(connection().closed).toBe(true);
    expect(client.currentLink).toBeUndefined();
    expect(pendingTimers()).toBe(0);
    expect(log.listenerCount()).toBe(0);
    expect(ports.onLost).not.toHaveBeenCalled();
  });

  it.each(['fetchHaInfo', 'securityFor', 'truncateIncompleteTail', 'connect'] as const)(
    'during %s leaves no connection, and starts no truncation',
    async (step) => {
      const { client, log, ports, network, follow, settle } = slaveWith();
      const steps = { ...log, ...ports, ...network };
      const finish = holdNext(steps[step] as jest.Mock);
      await follow();
      log.truncateIncompleteTail.mockClear();

      client.detach();
      finish();
      await settle();

      expect(network.outgoing.filter(({ closed }) => !closed)).toEqual([]);
      expect(log.truncateIncompleteTail).not.toHaveBeenCalled();
    },
  );

  it.each([
    ['fetchChecksum', LOG_END, 0],
    ['truncate', CONFIRMED, 0],
    ['beforeTransfer', CONFIRMED, 1],
  ] as const)('during %s skips the remaining steps of the handshake', async (step, end, copies) => {
    const { client, log, ports, handshake, settle } = slaveWith();
    const steps = { ...log, ...ports };
    const finish = holdNext(steps[step] as jest.Mock);
    await handshake(CONFIRMED);
    const link = client.currentLink!;

    client.detach();
    finish();
    await settle();

    expect(log.maxOffset()).toBe(end);
    expect(ports.beforeTransfer).toHaveBeenCalledTimes(copies);
    expect(link.transferring).toBe(false);
  });
});

describe('a truncation in progress', () => {
  it.each(['truncate', 'truncateIncompleteTail'] as const)('by %s delays the next role', async (step) => {
    const { client, log, ports, handshake, follow, settle } = slaveWith();
    const finishTruncation = holdNext(log[step] as jest.Mock);
    await (step === 'truncate' ? handshake(CONFIRMED) : follow());

    await follow(SUCCESSOR);
    const idle = resultOf(client.whenIdle());
    await settle();
    expect(idle).not.toHaveBeenCalled();
    expect(ports.fetchHaInfo).not.toHaveBeenCalledWith(SUCCESSOR.address);

    finishTruncation();
    await settle();
    expect(idle).toHaveBeenCalled();
    expect(ports.fetchHaInfo).toHaveBeenCalledWith(SUCCESSOR.address);
  });

  it('delays the reconnection', async () => {
    const { log, network, handshake, connection, world } = slaveWith();
    holdNext(log.truncate);
    await handshake(CONFIRMED);

    connection().destroy();
    await world.run(RETRY_MS);

    expect(network.outgoing).toHaveLength(1);
  });
});

describe('the connection', () => {
  it.each([
    [{ epoch: SUCCESSOR.epoch }, false],
    [{ id: SUCCESSOR.id }, true],
    [{ address: SUCCESSOR.address }, true],
  ])('is closed when the master changes to %j: %s', async (change, isClosed) => {
    const { handshake, follow, connection } = slaveWith();
    await handshake();
    const first = connection();

    await follow({ ...MASTER, ...change });

    expect(first.closed).toBe(isClosed);
  });

  it.each([
    [{ commitLogFileSize: 2 * FILE_SIZE }, 0],
    [{ commitLogFileSize: undefined }, 1],
    [{ sharedSettings: 'theirs' }, 0],
    [{ sharedSettings: 'ours' }, 1],
  ])('to a master with %p is opened %i times', async (info, count) => {
    const { ports, network, follow } = slaveWith({ sharedSettings: 'ours' });
    ports.fetchHaInfo.mockResolvedValue({ ...HA_INFO, ...info });

    await follow();

    expect(network.outgoing).toHaveLength(count);
  });

  it('is not opened while the disk hangs', async () => {
    const { ports, network, follow } = slaveWith();
    ports.isDiskHung.mockReturnValue(true);

    await follow();

    expect(network.outgoing).toHaveLength(0);
  });

  it("uses a name server's HA address only if it is that of the present master", async () => {
    const { client, ports, network, follow, world } = slaveWith();
    ports.fetchHaInfo.mockRejectedValue(new Error('timeout'));
    await follow();
    client.setHaAddress(HA_INFO.haAddress, MASTER.address);

    await follow(SUCCESSOR);
    client.setHaAddress(HA_INFO.haAddress, MASTER.address);
    await world.run(RETRY_MS);
    expect(network.outgoing).toHaveLength(0);

    client.setHaAddress('successor:10912', SUCCESSOR.address);
    await world.run(5 * RETRY_MS);
    expect(network.outgoing).toMatchObject([{ remote: 'successor:10912' }]);
  });

  it('carries proofs only for its own master, and only while it is open', async () => {
    const proof = 42;
    const { client, follow } = slaveWith();
    await follow();
    expect(client.prove(SUCCESSOR.id, proof)).toBe(false);
    expect(client.prove(MASTER.id, proof)).toBe(true);

    client.currentLink?.close();
    expect(client.prove(MASTER.id, proof)).toBe(false);
  });

  it.each([
    [{ syncFromLastFile: false }, true, false],
    [{ syncFromLastFile: true }, true, true],
    [{ syncFromLastFile: true }, false, false],
    [{ syncFromLastFile: true, asyncLearner: true }, false, true],
  ])('with %j and sendsHeldLog=%s skips old files: %s', async (options, sendsHeldLog, skips) => {
    const { ports, follow, connection } = slaveWith(options);
    ports.fetchHaInfo.mockResolvedValue({ ...HA_INFO, sendsHeldLog });

    await follow();

    expect(decodeHandshake(connection().written[0]!).syncFromLastFile).toBe(skips);
  });

  it("is a learner's until the replica is complete", async () => {
    const { client, ports, network, handshake, packet, world } = slaveWith();
    ports.isComplete.mockReturnValue(false);
    await handshake();
    packet();
    packet({ confirmOffset: MASTER_END });
    expect(client.isCurrent).toBe(false);
    expect(ports.isComplete).toHaveBeenLastCalledWith(MASTER_END - LOG_END);

    ports.isComplete.mockReturnValue(true);
    await world.run(RETRY_MS);
    expect(network.outgoing.map(({ written }) => decodeHandshake(written[0]!).asyncLearner)).toEqual([true, false]);
  });
});

describe("the permission to copy the master's tables", () => {
  async function following() {
    const slave = slaveWith();
    await slave.handshake();
    const permissions = () =>
      slave.ports.beforeTransfer.mock.calls.map(([, , scope]) => (scope.hasEnded ? 'ended' : 'valid'));
    return { ...slave, permissions };
  }

  it('ends with the HA connection', async () => {
    const { connection, settle, permissions } = await following();

    connection().destroy();
    await settle();

    expect(permissions()).toEqual(['ended']);
  });

  it('is suspended by a new connection to the master, until the next packet', async () => {
    const { client, packet, permissions } = await following();
    client.connectedTo(SUCCESSOR.address);
    packet();
    expect(permissions()).toEqual(['valid']);

    client.connectedTo(MASTER.address);
    expect(permissions()).toEqual(['ended']);

    packet();
    expect(permissions()).toEqual(['ended', 'valid']);
  });

  it('needs a new handshake if the copy fails after a suspension', async () => {
    const { client, ports, packet, connection, settle } = await following();
    ports.beforeTransfer.mockRejectedValue(new Error('timeout'));

    client.connectedTo(MASTER.address);
    packet();
    await settle();

    expect(connection().closed).toBe(true);
  });

  it('needs a new handshake if it is suspended before the transfer', async () => {
    const { client, follow, connection } = slaveWith();
    await follow();

    client.connectedTo(MASTER.address);

    expect(connection().closed).toBe(true);
  });
});

it('is current once it has all that the master has confirmed, and finds it idle only well after that', async () => {
  const confirmOffset = LOG_END + 10;
  const { client, handshake, packet, world } = slaveWith();
  await handshake();
  packet({ bodyBytes: 9, confirmOffset });
  expect(client).toMatchObject({ isCurrent: false, isMasterIdle: false });

  packet({ bodyBytes: 1, confirmOffset });
  expect(client).toMatchObject({ isCurrent: true, isMasterIdle: false });

  await world.run(1100);
  packet({ confirmOffset });
  expect(client).toMatchObject({ isCurrent: true, isMasterIdle: true });
});
