import { holdNext, resultOf } from '../test/stubs/calls';
import { ONE_COPY } from '../test/stubs/stub-master';
import { OWN_ID, command, masterIs } from '../test/stubs/stub-remoting';
import { CONFIRMED, EPOCH, LOG_END, newService, runningService } from '../test/stubs/stub-service';
import { encodeHandshake, encodeReport } from './wire/ha-codec';

const SLAVE_ID = 1;
const MESSAGE_END = LOG_END + 10;
/** Longer than the interval of polls and heartbeats. */
const ONE_ROUND_MS = 1100;

/** A master that needs no ack from its slave while it has its lease. */
async function masterWithSlave() {
  const master = newService(masterIs(OWN_ID, EPOCH, [SLAVE_ID, OWN_ID], { isOnlyVoter: true }), ONE_COPY);
  const inSyncReplicas = [{ brokerId: SLAVE_ID, brokerAddress: 'broker-1:10911', alive: true, successor: true }];
  master.peers.replicas.mockResolvedValue(command({}, { replicasInfoTable: { 'broker-a': { inSyncReplicas } } }));
  const beforeForcedDeletion = jest.fn((_prepare: () => Promise<void>) => {});
  master.log.beforeForcedDeletion = beforeForcedDeletion;
  await master.start();

  const slave = master.network.incoming();
  slave.deliver(encodeHandshake({ brokerId: SLAVE_ID, syncFromLastFile: false, asyncLearner: false }));
  slave.deliver(encodeReport(LOG_END));
  await master.settle();
  return { ...master, slave, prepareDeletion: beforeForcedDeletion.mock.lastCall![0] };
}

it.each([
  ['continues if that member has not been elected', EPOCH, [['ok']]],
  ['acknowledges nothing if that member has been elected', EPOCH + 1, []],
])(
  "after a member's connection closes, a master whose only controller is silent %s",
  async (_name, epoch, outcomes) => {
    const { service, log, peers, slave, settle, world } = await masterWithSlave();
    peers.epochs.mockResolvedValue(command({}, { brokerName: 'broker-a', epochList: [{ epoch, startOffset: 0 }] }));
    holdNext(peers.poll);
    slave.destroy();
    await settle();

    log.write(MESSAGE_END);
    const outcome = resultOf(service.whenReplicated(MESSAGE_END));
    await settle();
    expect(outcome).not.toHaveBeenCalled();

    await world.run(2 * ONE_ROUND_MS);
    expect(outcome.mock.calls).toEqual(outcomes);
  },
);

it('a master with a successor delays a forced deletion, and reports that it is unfit', async () => {
  const { prepareDeletion, world, lastHeartbeat } = await masterWithSlave();

  const allowed = resultOf(prepareDeletion());
  await world.run(ONE_ROUND_MS);

  expect(allowed).not.toHaveBeenCalled();
  expect(lastHeartbeat()).toMatchObject({ unfit: 'deleting' });
});

it('a slave follows the winner of a lossy election, and reports the loss', async () => {
  const { handshake, world, lastHeartbeat } = await runningService(masterIs(1, EPOCH, [1], { lossyEpoch: EPOCH }));

  await handshake(CONFIRMED - 1);
  await world.run(ONE_ROUND_MS);

  expect(lastHeartbeat()).toMatchObject({ maxOffset: CONFIRMED - 1, truncatedEpoch: 1, truncatedConfirmedBytes: 1 });
});

it('a slave asks the controller again before it truncates confirmed messages', async () => {
  const { log, peers, handshake } = await runningService(masterIs(1, EPOCH), ONE_COPY);
  peers.poll.mockResolvedValue(masterIs(1, EPOCH, [1], { unprovenEpoch: EPOCH }));

  await handshake(CONFIRMED - 1);

  expect(log.maxOffset()).toBe(LOG_END);
});

it.each([false, true])('the HA port allows plain text only on request (%s)', async (isRequested) => {
  const { service, network, start } = newService();
  const listen = jest.spyOn(network, 'listen');
  if (isRequested) service.allowPlainText(() => true);

  await start();

  const [address] = listen.mock.lastCall!;
  expect(address.tls).toBe('host');
  expect(address.plainFrom?.('10.0.0.2:40000')).toBe(isRequested);
});

it("a slave's state names its master", async () => {
  const { service } = await runningService();

  expect(service.state()).toMatchObject({ masterBrokerId: 1, masterAddress: 'broker-1:10911', masterEpoch: EPOCH });
});
