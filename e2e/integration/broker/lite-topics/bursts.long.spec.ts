import { createProxy } from '../../support/proxied-run';
import { PARENT, liteFixture, numbers } from './fixture';

const topic = { name: PARENT };
const group = { name: 'gateway' };
const COMPLETE_ADD = 2;
const WILDCARD = { '+lite.sub.wildcard': 'true' };

/** 5.x consumers that subscribe to these lite topics. Each message is named after its lite topic. */
async function consumersOf(names: string[], attributes = {}) {
  const fixture = await liteFixture(attributes);
  const proxy = createProxy(fixture.cluster);
  let attempts = 0;

  async function join(clientId: string) {
    const client = proxy.client(clientId);
    const liteTopicSet = attributes === WILDCARD ? [] : names;
    await fixture.run(client.invoke('SyncLiteSubscription', { topic, group, action: COMPLETE_ADD, liteTopicSet }));

    const receive = async ({ attemptId = `attempt ${attempts++}`, count = 32, autoRenew = true } = {}) => {
      const messageQueue = { topic, broker: { name: 'broker-a' } };
      const request = { group, messageQueue, autoRenew, attemptId, longPollingTimeout: { seconds: 5 } };
      const responses = await fixture.run(client.receive(count, request));
      return responses.flatMap(({ message }) => message ?? []);
    };

    /** The responses until one is empty, which is long before any invisible time ends. */
    const drain = async () => {
      const responses = [];
      for (let response = await receive(); response.length > 0; response = await receive()) responses.push(response);
      return responses;
    };

    const acknowledge = (messages: Awaited<ReturnType<typeof receive>>) => {
      const entries = messages.map(({ systemProperties }) => systemProperties);
      return fixture.run(client.invoke('AckMessage', { topic, group, entries }));
    };
    return { receive, drain, acknowledge };
  }

  return { ...fixture, join, burst: (some = names) => fixture.sendToEach(some, (name) => name) };
}

const namesIn = (messages: { body: Buffer }[]) => messages.map(({ body }) => String(body)).sort();
const sizesOf = (responses: unknown[][]) => responses.map(({ length }) => length);

describe('a response to a push consumer', () => {
  it.each([
    ['subscriptions', {}],
    ['a wildcard group', WILDCARD],
  ])('has one lite topic for every 16 that wait, with %s', async (_, attributes) => {
    const names = numbers(100);
    const { join, burst } = await consumersOf(names, attributes);
    const { drain } = await join('c');
    await burst();

    const responses = await drain();
    expect(namesIn(responses.flat())).toEqual(names.toSorted());
    // The first pop of a wildcard group finds only the lite topics of one queue.
    expect(Math.max(...sizesOf(responses))).toBe(attributes === WILDCARD ? 6 : 7);
    expect(responses.length).toBeLessThan(45);
    let waiting = names.length;
    for (const { length } of responses) {
      expect(length).toBeLessThanOrEqual(Math.ceil(waiting / 16));
      waiting -= length;
    }
  });

  it.each(['the same master', 'the next master'])('does not count idle subscriptions, at %s', async (at) => {
    const { join, burst, failover } = await consumersOf(numbers(1000));
    const { drain } = await join('c');
    await burst(numbers(16));
    if (at === 'the next master') await failover();
    expect(sizesOf(await drain())).toEqual(Array(16).fill(1));
  });

  it('does not count lite topics that have just been finished', async () => {
    const { join, burst } = await consumersOf(numbers(103));
    const { drain, acknowledge } = await join('c');
    await burst(numbers(100));
    const responses = await drain();
    await burst(['100', '101', '102']);
    await acknowledge(responses.flat());
    expect(sizesOf(await drain())).toEqual([1, 1, 1]);
  });

  it('does not count lite topics that another consumer has taken', async () => {
    const { join, burst } = await consumersOf(numbers(103));
    const slow = await join('slow');
    const fast = await join('fast');
    await burst(numbers(100));
    await slow.receive();
    await fast.drain();
    await burst(['100', '101', '102']);
    expect(sizesOf(await slow.drain())).toEqual([1, 1, 1]);
  });
});

describe('the repetition of an attempt whose response was lost', () => {
  const NAMES = numbers(600);

  async function afterLoss(attributes = {}, autoRenew = true) {
    const fixture = await consumersOf(NAMES, attributes);
    const consumer = await fixture.join('c');
    await fixture.burst();

    // A new master then has to look at many lite topics before those of the lost response.
    const received = await consumer.receive({ autoRenew });
    while (received.length < 400) received.push(...(await consumer.receive({ autoRenew })));
    const lost = await consumer.receive({ attemptId: 'lost', autoRenew });
    expect(lost.length).toBeGreaterThan(2);

    /** Expects each other message once, and as a first attempt. */
    const expectRest = async (repeated: typeof lost) => {
      const rest = [...repeated, ...(await consumer.drain()).flat()];
      expect(namesIn([...received, ...rest])).toEqual(NAMES.toSorted());
      expect(new Set(rest.map(({ systemProperties }) => systemProperties.deliveryAttempt))).toEqual(new Set([1]));
    };
    return { ...fixture, ...consumer, lost, expectRest };
  }

  it.each([
    ['a push consumer', true],
    ['a simple consumer', false],
  ])('gives %s all its lite topics', async (_, autoRenew) => {
    const { receive, lost, expectRest } = await afterLoss({}, autoRenew);
    const repeated = await receive({ attemptId: 'lost', autoRenew });
    expect(namesIn(repeated)).toEqual(namesIn(lost));
    await expectRest(repeated);
  });

  it('releases those that it has no room for', async () => {
    const { receive, expectRest } = await afterLoss();
    await expectRest(await receive({ attemptId: 'lost', count: 2 }));
  });

  it.each([
    ['subscriptions', {}],
    ['a wildcard group', WILDCARD],
  ])('makes the next master deliver all of them before their invisible time ends, with %s', async (_, attributes) => {
    const { receive, failover, expectRest } = await afterLoss(attributes);
    await failover();
    await expectRest(await receive({ attemptId: 'lost' }));
  });
});
