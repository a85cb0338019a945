import type { Scope } from '@batonmq/host';
import { holdNext, resultOf, withCode } from '../../test/stubs/calls';
import { brokerMachine } from '../../test/stubs/broker-machine';
import { stubLog } from '../../test/stubs/stub-log';
import { stubNetwork } from '../../test/stubs/stub-network';
import { ClassicReplication, type ClassicOptions } from './classic-replication';
import { encodeClassicHeader, encodeClassicReport } from './packets';

const LOG_END = 100;
const BODY = Buffer.alloc(10);
const MESSAGE_END = LOG_END + BODY.length;
const SILENCE_MS = 1000;

function brokerWith(role: Partial<ClassicOptions>) {
  const broker = brokerMachine();
  const network = stubNetwork(broker.host.network);
  const releaseHold = jest.fn();
  const log = { ...stubLog(LOG_END), holdForSlaves: jest.fn((_offset: () => number) => releaseHold) };
  const options = { brokerAddr: 'own:10911', haServerAddr: 'own:10912', haHousekeepingInterval: SILENCE_MS, ...role };
  const service = new ClassicReplication({ ...broker.host, network }, options, log, { invoke: jest.fn() });
  const listener = { becomeMaster: jest.fn(async (_epoch: number, _scope: Scope) => {}), becomeSlave: async () => {} };
  service.setRoleListener(listener);
  return { ...broker, network, log, releaseHold, listener, service };
}

describe('a SYNC_MASTER', () => {
  /** One message has been sent to the slave, and waits for its ack. */
  async function waitingMaster() {
    const master = brokerWith({ brokerRole: 'SYNC_MASTER', inSyncReplicas: 2 });
    await master.service.start();
    const slave = master.network.incoming();
    slave.deliver(encodeClassicReport(LOG_END));

    const outcome = jest.fn();
    master.log.write(MESSAGE_END);
    master.service.onReplicated(MESSAGE_END, outcome);
    return { ...master, slave, outcome };
  }

  it.each([
    ['acknowledges what the slave has', MESSAGE_END, [['ok']]],
    ['waits for the last byte', MESSAGE_END - 1, []],
    ['counts no report beyond what it has sent', MESSAGE_END + 1, []],
  ])('%s', async (_name, report, outcomes) => {
    const { service, slave, outcome, settle } = await waitingMaster();

    slave.deliver(encodeClassicReport(report));
    const record = resultOf(service.replicateToAll(LOG_END, MESSAGE_END));
    await settle();

    expect(outcome.mock.calls).toEqual(outcomes);
    expect(record.mock.calls).toEqual(outcomes);
  });

  it.each([LOG_END - 1, MESSAGE_END + 1])(
    'rejects a slave that asks for offset %i, outside its log',
    async (offset) => {
      const { network, log } = await waitingMaster();
      log.offsets.start = LOG_END;
      const slave = network.incoming();

      slave.deliver(encodeClassicReport(offset));

      expect(slave.closeReason).toEqual(withCode('HA_PROTOCOL'));
    },
  );

  it('releases borrowed bytes when the connection has taken them', async () => {
    const { log, slave } = await waitingMaster();
    expect(log.release).not.toHaveBeenCalled();

    slave.drain();
    expect(log.release).toHaveBeenCalledTimes(1);
  });

  it('holds the log for its slowest slave, until that falls silent', async () => {
    const { log, network, world } = await waitingMaster();
    const [heldOffset] = log.holdForSlaves.mock.lastCall!;
    network.incoming().deliver(encodeClassicReport(MESSAGE_END));
    expect(heldOffset()).toBe(LOG_END);

    await world.run(2 * SILENCE_MS);
    expect(heldOffset()).toBe(Infinity);
  });

  it('fails its sends and releases everything when it stops', async () => {
    const { service, slave, outcome, log, network, listener, releaseHold, pendingTimers } = await waitingMaster();
    const [, role] = listener.becomeMaster.mock.lastCall!;

    await service.stop();
    service.onReplicated(LOG_END, outcome);

    expect(outcome.mock.calls).toEqual([['not-master'], ['not-master']]);
    expect(role.hasEnded).toBe(true);
    expect(slave.closed).toBe(true);
    expect(network.isListening()).toBe(false);
    expect(releaseHold).toHaveBeenCalled();
    expect(log.listenerCount()).toBe(0);
    expect(pendingTimers()).toBe(0);
  });
});

describe('a SLAVE', () => {
  function newSlave() {
    const slave = brokerWith({ brokerRole: 'SLAVE', brokerId: 1 });
    const start = async () => {
      slave.service.setHaAddress('master:10912');
      await slave.service.start();
      await slave.settle();
      return slave.network.outgoing[0]!;
    };
    const openConnections = () => slave.network.outgoing.filter(({ closed }) => !closed).map(({ remote }) => remote);
    return { ...slave, start, openConnections };
  }

  it('acknowledges bytes only once they are written', async () => {
    const { log, start } = newSlave();
    const master = await start();
    master.deliver(Buffer.concat([encodeClassicHeader(LOG_END, BODY.length), BODY]));
    expect(master.written).toEqual([encodeClassicReport(LOG_END)]);

    log.write();
    expect(master.written.at(-1)).toEqual(encodeClassicReport(MESSAGE_END));
  });

  it.each([LOG_END - 1, LOG_END + 1])('appends nothing at offset %i, where its log does not end', async (offset) => {
    const { log, start } = newSlave();
    const master = await start();

    master.deliver(Buffer.concat([encodeClassicHeader(offset, BODY.length), BODY]));

    expect(master.closeReason).toEqual(withCode('HA_PROTOCOL'));
    expect(log.maxOffset()).toBe(LOG_END);
  });

  it.each(['connected', 'connecting'])('leaves the former address while %s', async (state) => {
    const { service, network, start, world, openConnections } = newSlave();
    const finishConnecting = state === 'connecting' ? holdNext(network.connect) : undefined;
    await start();

    service.setHaAddress('moved:10912');
    finishConnecting?.();
    await world.run(SILENCE_MS / 2);

    expect(openConnections()).toEqual(['moved:10912']);
  });

  it('neither connects nor stops while it removes a partial message', async () => {
    const { service, log, network, start, settle, openConnections } = newSlave();
    const finishTruncation = holdNext(log.truncateIncompleteTail);
    await start();
    const stopped = resultOf(service.stop());
    await settle();
    expect(network.connect).not.toHaveBeenCalled();
    expect(stopped).not.toHaveBeenCalled();

    finishTruncation();
    await settle();
    expect(stopped).toHaveBeenCalled();
    expect(openConnections()).toEqual([]);
  });

  it('leaves a silent master, and releases everything when it stops', async () => {
    const { service, log, start, world, openConnections, pendingTimers } = newSlave();
    const master = await start();
    await world.run(2 * SILENCE_MS);
    expect(master.closed).toBe(true);

    await service.stop();
    expect(openConnections()).toEqual([]);
    expect(log.listenerCount()).toBe(0);
    expect(pendingTimers()).toBe(0);
  });
});
