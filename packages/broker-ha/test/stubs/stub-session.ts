import { ControllerSession } from '../../src/controller/controller-session';
import type { HaOptions } from '../../src/options';
import { OPTIONS } from '../world/group';
import { brokerMachine } from './broker-machine';
import { stubRemoting } from './stub-remoting';

export function newSession(changes: Partial<HaOptions> = {}) {
  const broker = brokerMachine();
  const stubs = stubRemoting();
  const watchdog = { setHeartbeat: jest.fn(), stop: jest.fn() };
  const ports = {
    heartbeatFields: () => ({ epoch: 1, assignedEpoch: 1, maxOffset: 100, confirmOffset: 100 }),
    identified: jest.fn(),
    assignment: jest.fn(),
    hasRole: jest.fn(() => true),
    isMaster: jest.fn(() => true),
    followLastMaster: jest.fn(),
    objectionToFounding: jest.fn(async (): Promise<string | undefined> => undefined),
  };
  const host = { ...broker.host, watchdog: () => watchdog };
  const session = new ControllerSession(host, { ...OPTIONS, ...changes }, stubs.remoting, ports);
  const start = async (): Promise<void> => {
    session.start();
    await broker.settle();
  };
  return { ...broker, ...stubs, watchdog, ports, session, start };
}

/** A session that has registered and polled once. */
export async function runningSession(changes: Partial<HaOptions> = {}) {
  const created = newSession(changes);
  await created.start();
  return created;
}
