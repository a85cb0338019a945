import { Scope } from '@batonmq/host';
import { yieldToEventLoop } from '@batonmq/host/internals';
import { decodeMessages, pair } from '@batonmq/message';
import { RequestCode, writeJson } from '@batonmq/remoting';
import { operators } from '../src/capabilities/operators/operators';
import { dropExpired } from '../src/capabilities/static-topics/expired-items';
import { staticTopics } from '../src/capabilities/static-topics/static-topics';
import { MetadataLog } from '../src/core/metadata/metadata-log';
import { AuthBrokerFixture } from './auth-broker-fixture';
import { clientBatch } from './broker-fixture';

jest.mock('@batonmq/host/internals', () => {
  const actual = jest.requireActual<{ yieldToEventLoop: typeof yieldToEventLoop }>('@batonmq/host/internals');
  return { ...actual, yieldToEventLoop: jest.fn(actual.yieldToEventLoop) };
});

const items = Array.from({ length: 5 }, (_, gen) => ({ gen, bname: 'broker-a', logicOffset: gen * 10 }));

describe('a request yields to the event loop', () => {
  const broker = new AuthBrokerFixture({}, [operators, staticTopics]);
  const queues = { readQueueNums: '5', writeQueueNums: '5', perm: '6' };

  async function yieldsOf(...request: Parameters<typeof broker.invoke>): Promise<number> {
    const turn = jest.mocked(yieldToEventLoop).mockClear();
    expect(await broker.invoke(...request)).toMatchObject({ code: 0 });
    return turn.mock.calls.length;
  }

  beforeAll(async () => {
    await broker.start();
    await broker.allow('tenant', ['Topic:t*', 'Group:readers']);
    await broker.invoke(RequestCode.UPDATE_AND_CREATE_TOPIC, {
      topic: 't',
      ...queues,
      attributes: '+queue.type=BatchCQ',
    });
    await broker.pull('t', 0);
  });
  beforeEach(() => void broker.as('admin'));
  afterAll(() => broker.end());

  it('between the items of a static queue', async () => {
    const mapping = { topic: 'ts', bname: 'broker-a', epoch: 1, totalQueues: 1, hostedQueues: { 0: items } };
    await broker.invoke(RequestCode.UPDATE_AND_CREATE_STATIC_TOPIC, { topic: 'ts', ...queues }, writeJson(mapping));
    broker.as('tenant');
    expect(await yieldsOf(RequestCode.SEARCH_OFFSET_BY_TIMESTAMP, { topic: 'ts', queueId: '0', timestamp: '1' })).toBe(
      5,
    );
  });

  it('between the parts of a list of groups', async () => {
    const commit = jest.spyOn(MetadataLog.prototype, 'commit');
    const groupConfigList = Array.from({ length: 40 }, (_, at) => ({ groupName: `g${at}`, other: 'x'.repeat(7000) }));
    await yieldsOf(RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP_LIST, {}, writeJson({ groupConfigList }));
    expect(commit.mock.calls.map(([changes]) => changes.length)).toEqual([18, 18, 4]);
  });

  it('or is rejected, if it is a list of groups with too many settings', async () => {
    const body = writeJson({ groupConfigList: Array(300).fill({ groupName: 'large', other: 'x'.repeat(7000) }) });
    const { remark } = await broker.invoke(RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP_LIST, {}, body);
    expect(remark).toContain('split the list');
  });

  it('between the queues of an offset reset', async () => {
    await broker.invoke(RequestCode.UPDATE_AND_CREATE_TOPIC, { topic: 'tw', ...queues, readQueueNums: '130' });
    const header = { topic: 'tw', group: 'readers', timestamp: '1', isForce: 'true' };
    expect(await yieldsOf(RequestCode.INVOKE_BROKER_TO_RESET_OFFSET, header)).toBe(4);
  });

  it('between the parts of an inner batch that is sent back', async () => {
    await broker.send('t', clientBatch(Array<string>(1100).fill('x'), ''), {
      batch: true,
      properties: pair('UNIQ_KEY', 'u'),
    });
    const [batch] = decodeMessages((await broker.pullSome('t', 0)).body as Buffer);
    const header = { offset: String(batch?.physicalOffset), group: 'readers', delayLevel: '-1', originTopic: 't' };
    broker.as('tenant');
    expect(await yieldsOf(RequestCode.CONSUMER_SEND_MSG_BACK, header)).toBe(2);
    expect((await broker.as('admin').pullSome('%DLQ%readers', 1099)).extFields['maxOffset']).toBe('1100');
  });

  it('as does the cleanup of a mapping, which changes it once', async () => {
    const turn = jest.fn();
    const dropOldest = jest.fn(async () => {});
    const all = () => [{ topic: 't', hostedQueues: { 0: items, 1: items } }];
    const table = { all, leaderQueue: () => ({ items }), dropOldest };
    const physical = { minOffset: () => 0, maxOffset: () => 0, consumerGroups: () => [] };
    await dropExpired(table as never, physical as never, {} as never, new Scope(broker.host, 'master'), turn);
    expect(dropOldest.mock.calls).toEqual([['t', [{ items }, { items }]]]);
    expect(turn).toHaveBeenCalledTimes(2);
  });
});
