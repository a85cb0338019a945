import { FakeConnection, FakeHost, stateOf } from '../test/fakes';
import { RemotingClient } from './client';
import { SilentConnections } from './silent-connections';

const PROBE_INTERVAL_MS = 1000;
const MAX_FAILED_PROBES = 1000;
const GRACE_MS = 250;
const MAX_GRACE_MS = 2000;
const { local, remote } = new FakeConnection();

let host: FakeHost;
let silence: SilentConnections;
beforeEach(() => {
  host = new FakeHost();
  silence = new SilentConnections(host);
});

function failProbes(count: number): void {
  let left = count;
  host.network.connect = async (address) => {
    left -= 1;
    if (left >= 0) throw new Error('unreachable');
    return host.dial(address);
  };
}

/** Reports a timeout on a connection whose server, by default, answers only on new connections. */
function suspect(answersHere = Promise.resolve(false)) {
  const discard = (): void => {
    peer.closed = true;
  };
  const peer = { local, remote, closed: false, lastReceivedMs: 0, discard };
  const roundTrips = { onThisConnection: jest.fn(() => answersHere), onNewConnection: async () => true };
  silence.timedOut(peer, roundTrips);
  return { peer, roundTrips };
}

it.each([
  [0, false],
  [1, false],
  [2, true],
])('after %i failed probes, resets the connection: %s; and leaves no socket or timer', async (count, isReset) => {
  failProbes(count);
  const { peer } = suspect();

  await host.pass((count + 1) * PROBE_INTERVAL_MS);

  expect(peer.closed).toBe(isReset);
  expect(host.dialed).toMatchObject([{ state: 'destroyed' }]);
  expect(host.pendingTimers()).toBe(0);
});

it('probes a server once for all its connections, and again after a later timeout', async () => {
  suspect();
  suspect();
  await host.pass(PROBE_INTERVAL_MS);
  expect(host.dialed).toHaveLength(1);

  suspect();
  expect(host.dialed).toHaveLength(2);
});

it('sends one request on the old connection, however many probes fail and requests time out', async () => {
  failProbes(Infinity);
  const { peer, roundTrips } = suspect();
  await host.pass(PROBE_INTERVAL_MS);

  silence.timedOut(peer, roundTrips);
  await host.pass(PROBE_INTERVAL_MS);

  expect(roundTrips.onThisConnection).toHaveBeenCalledTimes(1);
});

it('stops probing when the connection has closed', async () => {
  failProbes(Infinity);
  const { peer } = suspect();

  peer.closed = true;
  await host.pass(PROBE_INTERVAL_MS);

  expect(host.pendingTimers()).toBe(0);
});

it('stops probing a server that stays unreachable', async () => {
  failProbes(Infinity);
  suspect();

  await host.pass((MAX_FAILED_PROBES + 1) * PROBE_INTERVAL_MS);

  expect(host.pendingTimers()).toBe(0);
});

describe('after a fault', () => {
  const FAULT_MS = 2 * PROBE_INTERVAL_MS;

  it('keeps a connection that answers within the grace period', async () => {
    failProbes(2);
    const { peer } = suspect(host.sleep(FAULT_MS + GRACE_MS - 1).then(() => true));

    await host.pass(FAULT_MS + MAX_GRACE_MS);

    expect(peer.closed).toBe(false);
  });

  it('a client keeps the old connection if only the probe can connect', async () => {
    stateOf(new RemotingClient(host).invoke(remote, { code: 1 }, 1));
    failProbes(2);
    await host.pass(FAULT_MS);

    host.network.connect = async (to) => (to.tls === undefined ? host.dial(to) : Promise.reject(new Error('no TLS')));
    await host.pass(MAX_GRACE_MS);

    expect(host.dialed[0]?.state).toBe('open');
  });

  it('extends the grace period up to a limit while other responses arrive', async () => {
    failProbes(2);
    const { peer } = suspect();
    host.timers.every(GRACE_MS / 2, () => {
      peer.lastReceivedMs = host.clock.monotonicMs();
    });

    await host.pass(FAULT_MS + MAX_GRACE_MS - 1);
    expect(peer.closed).toBe(false);

    await host.pass(1);
    expect(peer.closed).toBe(true);
  });

  it.each([
    ['resets the old connection if the server answers on a new one', true],
    ['keeps the old connection if the server is silent on a new one too', false],
  ])('a client %s, and closes the new one', async (_rule, answers) => {
    const probeTimeoutMs = 3000;
    stateOf(new RemotingClient(host).invoke(remote, { code: 1 }, 1));
    failProbes(2);
    await host.pass(1 + FAULT_MS);
    const fresh = host.dialed.at(-1);

    if (answers) fresh?.answer();
    await host.pass(probeTimeoutMs + GRACE_MS);

    expect(host.dialed[0]?.isReset).toBe(answers);
    expect(fresh?.state).toBe('destroyed');
  });
});
