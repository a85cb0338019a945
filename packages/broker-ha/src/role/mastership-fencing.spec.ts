import { holdNext, resultOf } from '../../test/stubs/calls';
import { stubLog } from '../../test/stubs/stub-log';
import { EPOCH, LOG_END, ONE_COPY, masterOf } from '../../test/stubs/stub-master';
import type { HaOptions } from '../options';

const MESSAGE_END = LOG_END + 10;
const PAST_PROBING_MS = 1500;
const PAST_WITHDRAWAL_MS = 5500;

/** A master that reaches neither a controller nor its slave. */
function cutOffMaster(options: Partial<HaOptions> = {}) {
  const master = masterOf([2], { ...ONE_COPY, ...options });
  master.ports.contact.msSinceContact = Infinity;
  holdNext(master.ports.propose);
  master.disconnect(2);
  return master;
}

describe('a fenced master', () => {
  it('fails what is waiting', async () => {
    const { mastership, send, settle } = masterOf([2]);
    const record = resultOf(mastership.replicateToAll(LOG_END, MESSAGE_END));
    const message = send(MESSAGE_END);

    mastership.fence();
    await settle();

    expect(record).toHaveBeenCalledWith('not-master');
    expect(message).toHaveBeenCalledWith('not-master');
  });

  it('accepts and acknowledges nothing, even if every member has it', async () => {
    const { mastership, send, settle } = masterOf([]);

    mastership.fence();
    const record = resultOf(mastership.replicateToAll(LOG_END, MESSAGE_END));
    const message = send(MESSAGE_END);
    await settle();

    expect(mastership.canAccept()).toBe('not-master');
    expect(record).toHaveBeenCalledWith('not-master');
    expect(message).toHaveBeenCalledWith('not-master');
  });
});

describe('a mastership that has ended', () => {
  it('has released its sends, timers and listeners', () => {
    const log = stubLog(LOG_END, LOG_END);
    log.useSyncFlush();
    const { mastership, ports, send, pendingTimers } = masterOf([2], {}, log);
    const outcome = send(MESSAGE_END);

    mastership.scope.end();

    expect(outcome).toHaveBeenCalledWith('not-master');
    expect(pendingTimers()).toBe(0);
    expect(log.listenerCount()).toBe(0);
    expect(ports.withdrawnChanged).not.toHaveBeenCalled();
  });

  it('confirms nothing more', () => {
    const { mastership, log, append } = masterOf([]);

    mastership.scope.end();
    append(MESSAGE_END);

    expect(log.confirmOffset()).toBe(LOG_END);
  });

  it.each(['syncForAcks', 'propose'] as const)('abandons a shrink that was waiting in %s', async (port) => {
    const { mastership, ports, disconnect, settle } = masterOf([2]);
    const finish = holdNext(ports[port] as jest.Mock);
    disconnect(2);
    await settle();
    ports.propose.mockClear();

    mastership.scope.end();
    finish();
    await settle();

    expect(ports.propose).not.toHaveBeenCalled();
    expect(ports.syncStateSetChanged).not.toHaveBeenCalled();
  });
});

describe('the lease', () => {
  it("is ended by the close of a member's connection, but not of a learner's", () => {
    const { mastership, ports, disconnect } = masterOf([2], ONE_COPY);
    mastership.connected(3, 3, true, LOG_END);

    disconnect(3);
    expect(ports.connectionClosed).not.toHaveBeenCalled();

    disconnect(2);
    expect(ports.connectionClosed).toHaveBeenCalled();
  });

  it('is needed to acknowledge or confirm what a member lacks', () => {
    const { mastership, ports, log, send, ack } = masterOf([2], ONE_COPY);
    ports.contact.msSinceContact = Infinity;

    const outcome = send(MESSAGE_END);
    expect(outcome).not.toHaveBeenCalled();
    expect(log.confirmOffset()).toBe(LOG_END);
    expect(mastership.cutOffReason()).toBeUndefined();

    ack(2, MESSAGE_END);
    expect(outcome).toHaveBeenCalledWith('ok');
  });
});

describe('a master that is cut off', () => {
  it('rejects sends, and withdraws until a controller responds again', async () => {
    const { mastership, ports, world } = cutOffMaster();
    await world.run(PAST_WITHDRAWAL_MS);
    expect(mastership.canAccept()).toBe('not-master');
    expect(mastership.cutOffReason()).toMatch(/set haContinueWhenCutOff/);
    expect(ports.withdrawnChanged.mock.calls).toEqual([[true]]);

    ports.contact.msSinceContact = 0;
    await world.run(500);
    expect(mastership.canAccept()).toBe('ok');
    expect(ports.withdrawnChanged.mock.calls).toEqual([[true], [false]]);
  });

  it('ends its withdrawal together with its role', async () => {
    const { mastership, ports, world } = cutOffMaster();
    await world.run(PAST_WITHDRAWAL_MS);

    mastership.scope.end();

    expect(ports.withdrawnChanged).toHaveBeenLastCalledWith(false);
  });

  it('with haContinueWhenCutOff continues only after one probe has found no successor', async () => {
    const { mastership, ports, world, send } = cutOffMaster({ haContinueWhenCutOff: true });
    const finishProbe = holdNext(ports.highestEpochOfReplicas);
    const outcome = send(MESSAGE_END);
    await world.run(PAST_PROBING_MS);
    expect(outcome).not.toHaveBeenCalled();
    expect(ports.highestEpochOfReplicas).toHaveBeenCalledTimes(1);

    finishProbe();
    await world.run(500);
    expect(outcome).toHaveBeenCalledWith('ok');
    expect(mastership.cutOffReason()).toMatch(/reconnect either; if the controllers are lost for good, [^;]*$/);
  });

  it('stops continuing when a replica shows a later epoch, even if that replica then falls silent', async () => {
    const { mastership, ports, world } = cutOffMaster({ haContinueWhenCutOff: true });
    await world.run(PAST_PROBING_MS);
    expect(mastership.canAccept()).toBe('ok');

    ports.highestEpochOfReplicas.mockResolvedValueOnce(EPOCH + 1);
    await world.run(PAST_PROBING_MS);
    expect(mastership.canAccept()).toBe('not-master');
    expect(mastership.cutOffReason()).toMatch(/^the master has been replaced/);
  });
});
