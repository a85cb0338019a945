import { retainedEntries } from '@batonmq/simulator/internals';
import { FakeHost, stateOf } from '../test/fakes';
import { clientMemoryOf, payerOfInput } from './client-memory';
import { FLAG_RESPONSE } from './command';
import { MAX_SYNC_JSON_BYTES } from './json';
import { LargeBodyParser, hasLargeJson } from './large-body-parser';
import { Pool } from './pool';
import { commandOf } from './relay';

const MAX_HOLD_MS = 30_000;
const CHECK_HOLD_MS = 250;
const MAX_WAIT_MS = 5000;
const WAIT_MS = 20;

const requestWith = (text: string) => commandOf({ code: 1, body: Buffer.from(text) });
const largeRequest = () => requestWith(`["${'x'.repeat(MAX_SYNC_JSON_BYTES)}"]`);

let host: FakeHost;
let parsed: Pool;
let parser: LargeBodyParser;
beforeEach(() => {
  host = new FakeHost();
  parsed = host.limits.budget('memory.parsed', (name, bytes) => new Pool(host.limits, name, bytes));
  parser = new LargeBodyParser(host);
});

const read = (request = largeRequest(), isWanted = () => true, user = 'shop') =>
  stateOf(parser.read(request, isWanted, undefined, user));

it.each([
  ['is small', requestWith('[]'.padEnd(MAX_SYNC_JSON_BYTES))],
  ['is not JSON', requestWith('x'.repeat(MAX_SYNC_JSON_BYTES + 1))],
  ['is absent', commandOf({ code: 1 })],
])('does not queue a body that %s', (_case, request) => {
  expect(hasLargeJson(request, undefined)).toBe(false);
  expect(parser.read(request, () => true)).toBeUndefined();
});

describe('the charge and the timer of a parsed body', () => {
  it('end with the response', async () => {
    const request = largeRequest();
    read(request);
    await host.pass(0);

    request.onResponse?.({ code: 0 });

    expect([host.usedBytes, host.pendingTimers()]).toEqual([0, 0]);
  });

  it('end soon after the connection', async () => {
    const isWanted = jest.fn(() => true);
    read(largeRequest(), isWanted);
    await host.pass(0);

    isWanted.mockReturnValue(false);
    await host.pass(CHECK_HOLD_MS);

    expect([host.usedBytes, host.pendingTimers()]).toEqual([0, 0]);
  });

  it('end after a limited time without a response', async () => {
    read();

    await host.pass(MAX_HOLD_MS - 1);
    expect(parsed.usedBy('shop')).toBeGreaterThan(0);

    await host.pass(1);
    expect([host.usedBytes, host.pendingTimers()]).toEqual([0, 0]);
  });

  it('end at once if the body is that of a response', async () => {
    read({ ...largeRequest(), flag: FLAG_RESPONSE });

    await host.pass(0);

    expect([host.usedBytes, host.pendingTimers()]).toEqual([0, 0]);
  });
});

describe('a body of a user whose handlers hold much memory', () => {
  beforeEach(() => parsed.add('shop', parsed.capacity / 2));

  it('waits until they release it, and does not delay other users', async () => {
    const own = read();
    const other = read(largeRequest(), () => true, 'other');
    await host.pass(WAIT_MS);
    expect([await own(), await other()]).toEqual(['pending', 'resolved']);

    parsed.add('shop', -parsed.capacity / 2);
    await host.pass(WAIT_MS);
    expect(await own()).toBe('resolved');
  });

  it('waits for a limited time, which begins when the earlier ones are done', async () => {
    read(largeRequest(), () => false);
    const second = read();
    await host.pass(0);
    const third = read();

    await host.pass(MAX_WAIT_MS);

    expect([await second(), await third()]).toEqual(['resolved', 'pending']);
  });
});

it('queues a body in the reserve, because it may be a heartbeat', () => {
  const { requests } = clientMemoryOf(host);
  requests.add('other', (7 / 8) * requests.capacity);

  expect(payerOfInput(host, 'shop', false).tryReserve(1)).toBeUndefined();
  expect(() => read()).not.toThrow();
});

it('keeps no queue for a user whose bodies are all parsed', async () => {
  read();

  await host.pass(0);

  expect(retainedEntries(parser, host, parsed)).toBe(0);
});
