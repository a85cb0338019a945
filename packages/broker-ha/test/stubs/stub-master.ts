import { Scope } from '@batonmq/host';
import type { Proposal, ProposalOutcome } from '../../src/core/sync-state-set';
import type { HaOptions } from '../../src/options';
import { Mastership } from '../../src/role/mastership';
import { OPTIONS } from '../world/group';
import { brokerMachine } from './broker-machine';
import { stubLog } from './stub-log';

export const LOG_END = 100;
export const EPOCH = 4;
export const SET_EPOCH = 7;
/** RocketMQ's default, with which a send waits for no slave. */
export const ONE_COPY = { allAckInSyncStateSet: false, inSyncReplicas: 1 };

/** The controller is reachable, and accepts every proposal. */
export function mastershipPorts() {
  return {
    propose: jest.fn(async ({ ids, baseSetEpoch, heldConfirmOffset }: Proposal): Promise<ProposalOutcome> => {
      return {
        kind: 'accepted',
        ids,
        setEpoch: baseSetEpoch + 1,
        hasEligibleReplicas: heldConfirmOffset !== undefined,
      };
    }),
    mayContinueAlone: jest.fn(async () => true),
    readSoon: jest.fn(),
    contact: { msSinceContact: 0, hasSeenClose: false },
    connectionClosed: jest.fn(),
    syncForAcks: jest.fn(async () => {}),
    isOnlyVoter: () => false,
    highestEpochOfReplicas: jest.fn(async () => EPOCH),
    withdrawnChanged: jest.fn(),
    syncStateSetChanged: jest.fn(),
    notifySlaves: jest.fn(),
  };
}

/** Broker 1 serves as master. Its slaves are members and have the confirmed log. A slave's link has the slave's id. */
export function masterOf(slaveIds: number[], changes: Partial<HaOptions> = {}, log = stubLog(LOG_END, LOG_END)) {
  const broker = brokerMachine();
  const ports = mastershipPorts();
  const options = { ...OPTIONS, ...changes };
  const mastership = new Mastership(broker.host, new Scope(broker.host, 'master'), options, log, ports);
  const ack = (id: number, offset: number): boolean => mastership.reported(id, id, offset);
  const connect = (id: number, offset = log.confirmOffset()): void => {
    mastership.connected(id, id, false, log.maxOffset());
    ack(id, offset);
  };
  const append = (end: number): void => {
    log.write(end);
    mastership.appended(end);
    for (const id of slaveIds) mastership.sent(id, id, end);
  };
  const startOf = (masterEpoch: number, set: number[], setEpoch: number) => {
    return {
      selfId: 1,
      masterEpoch,
      set,
      setEpoch,
      written: log.maxOffset(),
      confirm: log.confirmOffset(),
      epochStart: 0,
    };
  };

  mastership.begin(startOf(EPOCH, [1, ...slaveIds], SET_EPOCH));
  mastership.acceptSends();
  for (const id of slaveIds) connect(id);

  return {
    ...broker,
    mastership,
    options,
    ports,
    log,
    ack,
    connect,
    append,
    disconnect: (id: number) => mastership.closed(id, id),
    renew: () => mastership.renew(startOf(EPOCH + 1, [1], SET_EPOCH + 1)),
    /** Appends a message that ends at `end`. @returns the mock that receives its outcome */
    send(end: number): jest.Mock {
      const outcome = jest.fn();
      append(end);
      mastership.onReplicated(end, outcome);
      return outcome;
    },
  };
}
