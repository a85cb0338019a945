import { FakeHost, stateOf } from '../test/fakes';
import { AddressFallback, type FallbackSource } from './address-fallback';
import { RemotingError } from './errors';
import type { Peer } from './peer';

const ADVERTISED = 'public:1';
const SECOND = 'private:1';
const FALLBACK_DELAY_MS = 100;
const GRACE_MS = 500;
const SLOW_MS = 1000;

/** How many milliseconds it takes to connect. */
type Path = number | 'refused';

function setUp(direct: Path, second: Path, source: Partial<FallbackSource> = {}) {
  const host = new FakeHost();
  const paths = { direct, second };
  const dialed: string[] = [];
  const open = new Set<string>();
  async function dial(remote: string): Promise<Peer> {
    const path = remote === ADVERTISED ? paths.direct : paths.second;
    dialed.push(remote);
    if (path === 'refused') throw new RemotingError('CONNECT_FAILED', remote);
    await host.sleep(path);
    open.add(remote);
    return { remote, close: () => void open.delete(remote) } as Peer;
  }

  const defaults = { appliesTo: () => true, lookup: () => SECOND, verify: async () => true };
  const fallback = new AddressFallback(host.timers, { ...defaults, ...source });
  const attempt = () => fallback.connect(ADVERTISED, 1, dial, () => jest.fn());
  /** Returns the chosen address or the failure, once `ms` have passed. */
  async function connect(ms = 2 * SLOW_MS): Promise<string> {
    const outcome = attempt().then(
      ({ remote }) => remote,
      ({ message }: Error) => `refused by ${message}`,
    );
    await host.pass(ms);
    return Promise.race([outcome, 'pending']);
  }
  return { host, paths, dialed, open, fallback, attempt, connect };
}

it('uses an advertised address that connects in time, and leaves no timer', async () => {
  const { host, dialed, connect } = setUp(FALLBACK_DELAY_MS - 1, 0);

  expect(await connect(FALLBACK_DELAY_MS - 1)).toBe(ADVERTISED);
  expect(dialed).toEqual([ADVERTISED]);
  expect(host.pendingTimers()).toBe(0);
});

it('uses the second address at once if the advertised one is refused, and again the next time', async () => {
  const { host, fallback, connect } = setUp('refused', 0);

  expect(await connect(0)).toBe(SECOND);
  expect(await connect(0)).toBe(SECOND);
  expect(fallback.isUsedFor(ADVERTISED)).toBe(true);
  expect(host.pendingTimers()).toBe(0);
});

it.each([
  [SECOND, 0],
  [ADVERTISED, SLOW_MS],
])('closes the slower connection if %s wins, and remembers that the advertised address works', async (winner, ms) => {
  const { open, fallback, connect } = setUp(SLOW_MS, ms);

  expect(await connect()).toBe(winner);
  expect([...open]).toEqual([winner]);
  expect(fallback.isUsedFor(ADVERTISED)).toBe(false);
});

it('tries only the advertised address once that has worked', async () => {
  const { paths, connect } = setUp(0, 0);
  await connect();

  paths.direct = 'refused';

  expect(await connect()).toBe(`refused by ${ADVERTISED}`);
});

it.each([
  ['is another server', async () => false],
  ['cannot be verified', () => Promise.reject(new Error('timeout'))],
])('closes a second connection whose other end %s', async (_case, verify) => {
  const { open, connect } = setUp('refused', 0, { verify });

  expect(await connect()).toBe(`refused by ${ADVERTISED}`);
  expect(open.size).toBe(0);
});

it.each([
  ['the request is for servers without one', { appliesTo: () => false }],
  ['there is none', { lookup: () => undefined }],
  ['it is the advertised one', { lookup: () => ADVERTISED }],
  ['its lookup fails', { lookup: () => Promise.reject(new Error('no name server')) }],
])('fails at once without dialing a second address if %s', async (_case, source) => {
  const { dialed, connect } = setUp('refused', 0, source);

  expect(await connect(0)).toBe(`refused by ${ADVERTISED}`);
  expect(dialed).toEqual([ADVERTISED]);
});

it('gives up on a slow second address after a grace period, and closes its late connection', async () => {
  const { host, open, attempt } = setUp('refused', SLOW_MS);
  const connecting = stateOf(attempt());

  await host.pass(GRACE_MS);
  expect(await connecting()).toBe('CONNECT_FAILED');

  await host.pass(SLOW_MS);
  expect(open.size).toBe(0);
});
