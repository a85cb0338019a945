import { holdNext, withCode } from '../../test/stubs/calls';
import { stubLog } from '../../test/stubs/stub-log';
import { CONFIRMED, LOG_END, sentTo, serverWith } from '../../test/stubs/stub-server';
import { encodeReport } from '../wire/ha-codec';

const PAST_HANDSHAKE_TIMEOUT_MS = 1100;
const PAST_NOTIFY_DELAY_MS = 30;

it('closes its connections, and new ones, when the master role has ended', async () => {
  const { join, endRole, network } = await serverWith();
  const slave = join(LOG_END);

  endRole();

  expect(slave.closed).toBe(true);
  expect(network.incoming().closed).toBe(true);
});

it('releases its port, connections and timers when it stops', async () => {
  const { server, join, network, world, pendingTimers } = await serverWith();
  const slave = join(LOG_END);

  await server.stop();
  await world.run(PAST_HANDSHAKE_TIMEOUT_MS);

  expect(slave.closed).toBe(true);
  expect(network.isListening()).toBe(false);
  expect(pendingTimers()).toBe(0);
});

it('holds the log for the slowest slave that is copying, until it stops', async () => {
  const releaseHold = jest.fn();
  const holdForSlaves = jest.fn((_offset: () => number) => releaseHold);
  const { server, join, claim, echoLastProof, settle } = await serverWith({}, { ...stubLog(LOG_END), holdForSlaves });
  const [heldOffset] = holdForSlaves.mock.lastCall!;
  const slowest = join(CONFIRMED);
  join(LOG_END, { brokerId: 3 });
  echoLastProof(claim({ brokerId: 4 }));
  expect(heldOffset()).toBe(CONFIRMED);

  slowest.destroy();
  await settle();
  expect(heldOffset()).toBe(LOG_END);

  await server.stop();
  expect(releaseHold).toHaveBeenCalled();
});

it('in a resumed epoch, advertises the log end of the restart until the slave has truncated to it', async () => {
  const { beginRole, join, claim } = await serverWith();
  join(LOG_END);
  beginRole(CONFIRMED);

  const connections = [claim(), join(CONFIRMED), claim(), claim({ brokerId: 3 })];

  const advertised = connections.map((connection) => sentTo(connection).responses[0]?.maxOffset);
  expect(advertised).toEqual([CONFIRMED, CONFIRMED, LOG_END, CONFIRMED]);
});

it("replaces a slave's connection by its newer one", async () => {
  const { server, join, watcher, settle } = await serverWith();

  const connections = [join(LOG_END), join(LOG_END, { brokerId: 3 }), join(LOG_END, { asyncLearner: true })];
  const [older, , newer] = server.slaves.map(({ id }) => id);
  await settle();

  expect(connections.map(({ closed }) => closed)).toEqual([true, false, false]);
  expect(newer).toBeGreaterThan(older!);
  expect(watcher.connected).toHaveBeenLastCalledWith(2, newer, true, LOG_END);
  expect(watcher.closed.mock.calls).toEqual([[2, older]]);
});

it('at the connection limit, rejects a new connection rather than close a verified one', async () => {
  const { join, network } = await serverWith({ maxLinks: 1 });
  const slave = join(LOG_END);

  expect(network.incoming().closed).toBe(true);
  expect(slave.closed).toBe(false);
});

it('sends heartbeats to an idle slave, and disconnects it after haHousekeepingInterval of silence', async () => {
  const { join, world } = await serverWith({ haSendHeartbeatInterval: 200, haHousekeepingInterval: 1000 });
  const slave = join(LOG_END);
  await world.run(220);
  expect(sentTo(slave).packets).toHaveLength(2);

  slave.deliver(encodeReport(LOG_END));
  await world.run(900);
  expect(slave.closed).toBe(false);

  await world.run(200);
  expect(slave.closed).toBe(true);
});

it('tells an idle slave of each new confirm offset and epoch, also after a change of the role', async () => {
  const { server, join, log, epochs, world, beginRole } = await serverWith();
  join(LOG_END);
  server.notifySlaves();
  beginRole();
  const slave = join(LOG_END);

  for (const change of [() => log.setConfirmOffset(LOG_END), () => {}, () => epochs.append(2, LOG_END)]) {
    change();
    server.notifySlaves();
    await world.run(PAST_NOTIFY_DELAY_MS);
  }

  expect(sentTo(slave).packets).toMatchObject([
    { epoch: 1, confirmOffset: CONFIRMED },
    { epoch: 1, confirmOffset: LOG_END },
    { epoch: 2, confirmOffset: LOG_END },
  ]);
});

describe('an unverified connection', () => {
  it('receives no data and acknowledges nothing until it echoes its proof', async () => {
    const { server, claim, echoLastProof, watcher, settle } = await serverWith();
    const slave = claim();
    slave.deliver(encodeReport(0));
    server.appended(LOG_END);
    await settle();
    expect(sentTo(slave).packets).toEqual([]);
    expect(watcher.reported).not.toHaveBeenCalled();

    echoLastProof(slave);
    expect(sentTo(slave).packets).toMatchObject([{ offset: 0, bodyBytes: LOG_END }]);
  });

  it("is not admitted by another connection's proof", async () => {
    const { server, claim, echoLastProof } = await serverWith();
    const peer = claim({ brokerId: 3 });
    const slave = claim();

    echoLastProof(peer);

    expect(server.slaves).toEqual([]);
    expect(slave.closed).toBe(false);
  });

  it('is closed if its handshake or its proof does not arrive', async () => {
    const { claim, network, watcher, world } = await serverWith();
    const withoutHandshake = network.incoming();
    const withoutProof = claim();

    await world.run(PAST_HANDSHAKE_TIMEOUT_MS);

    expect(withoutHandshake.closed).toBe(true);
    expect(withoutProof.closeReason).toEqual(withCode('HA_UNTRUSTED_PEER'));
    expect(watcher.closed).not.toHaveBeenCalled();
  });

  it('is not admitted after it has closed', async () => {
    const { claim, probe, watcher, settle } = await serverWith();
    probe.mockResolvedValue('mute');
    const finishProbe = holdNext(probe);
    claim().destroy();
    await settle();

    finishProbe();
    await settle();

    expect(watcher.connected).not.toHaveBeenCalled();
  });
});
