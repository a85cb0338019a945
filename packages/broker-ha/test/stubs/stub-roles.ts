import type { ElectionResponse, RoleAssignment } from '../../src/core/role-machine';
import { EpochFile } from '../../src/epochs/epoch-file';
import type { HaOptions } from '../../src/options';
import { DeclinedElection } from '../../src/role/declined-election';
import { Mastership } from '../../src/role/mastership';
import { RoleChanger, type RoleChangerDeps } from '../../src/role/role-changer';
import { OPTIONS } from '../world/group';
import { brokerMachine } from './broker-machine';
import { stubLog } from './stub-log';
import { mastershipPorts } from './stub-master';

export const SELF = 1;
export const OTHER = 2;
export const LOG_END = 100;
export const CONFIRMED = 80;
/** Long enough for the first retries of a role change. */
export const RETRY_MS = 300;

export function elected(masterId: number, epoch: number): RoleAssignment {
  return { epoch, masterId, masterAddress: `broker-${masterId}:10911`, set: [masterId], setEpoch: epoch };
}

export const noMaster = (epoch: number): RoleAssignment => ({ epoch, masterId: undefined, masterAddress: '' });

/** A `RoleChanger` whose log was written in epoch 1. The controller confirms every election of this broker. */
export function unregisteredBroker(changes: Partial<HaOptions> = {}) {
  const broker = brokerMachine();
  const { host, settle } = broker;
  const options = { ...OPTIONS, ...changes };
  const log = {
    ...stubLog(LOG_END, CONFIRMED),
    whenDispatched: jest.fn(async (_offset: number) => {}),
    rebuildQueueOffsets: jest.fn(),
  };
  const listener = { becomeMaster: jest.fn(async () => {}), becomeSlave: jest.fn(async () => {}) };
  const stubs = {
    log,
    epochs: new EpochFile(host, '/store/epochs'),
    declined: new DeclinedElection(host, '/store/declined'),
    assignments: { durableEpoch: 0, save: jest.fn(async (_assignment: RoleAssignment) => false) },
    server: { serve: jest.fn(), notifySlaves: jest.fn(), disconnectSlaves: jest.fn() },
    client: { transferring: false, follow: jest.fn(), detach: jest.fn(), whenIdle: jest.fn(async () => {}) },
    elect: jest.fn(async (): Promise<RoleAssignment | undefined> => undefined),
    requestElection: jest.fn(async (response: ElectionResponse): Promise<RoleAssignment | undefined> => {
      return elected(SELF, 'acceptedEpoch' in response ? response.acceptedEpoch : response.declinedEpoch);
    }),
    isPortClosed: jest.fn(async () => false),
    heartbeat: jest.fn(),
    changed: jest.fn(),
  };
  stubs.epochs.append(1, 0);

  const roles = new RoleChanger(host, {
    ...(stubs as unknown as RoleChangerDeps),
    rule: options,
    requireListener: () => listener,
    createMastership: (scope) => new Mastership(host, scope, options, log, mastershipPorts()),
  });
  const assign = async (assignment: RoleAssignment): Promise<void> => {
    roles.offer(assignment);
    await settle();
  };
  return { ...broker, ...stubs, listener, roles, assign };
}

export function registeredBroker(changes: Partial<HaOptions> = {}) {
  const broker = unregisteredBroker(changes);
  broker.roles.registered(SELF);
  return broker;
}
