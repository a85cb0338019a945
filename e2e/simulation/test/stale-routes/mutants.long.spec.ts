import { MessageStore } from '@batonmq/broker-store';
import { Forwarder, hopRule } from '@batonmq/broker/internals';
import { Requests } from '@batonmq/protocol';
import { HOP } from '@batonmq/protocol/internals';
import { RemotingClient, RequestCode } from '@batonmq/remoting';
import { SimulatedCluster } from '@batonmq/testing';
import { FAULT_ERROR_LOGS } from '../../src/scenario/error-logs';
import { allowErrorLogs } from '../error-logs';
import { runStaleRoutes } from './stale-route-run';

beforeEach(() => allowErrorLogs(...FAULT_ERROR_LOGS));

const SEEDS = 40;

afterEach(() => jest.restoreAllMocks());

/** @param from a seed known to expose the bug, to keep the test short */
async function isDetected(by: RegExp, from: number): Promise<boolean> {
  for (let seed = from; seed < from + SEEDS; seed++) {
    const { violations } = await runStaleRoutes(seed);
    if (violations.some((line) => by.test(line))) return true;
  }
  return false;
}

describe('forwarding mutants are detected', () => {
  it('a loop: a forwarded request is forwarded again', async () => {
    const treat = hopRule.decide.bind(hopRule);
    jest
      .spyOn(hopRule, 'decide')
      .mockImplementation((arrival, clientHost) =>
        treat(clientHost.isMaster ? arrival : { ...arrival, hop: undefined }, clientHost),
      );
    expect(await isDetected(/nothing is forwarded twice/, 9)).toBe(true);
  });

  it('a send that is forwarded to another queue', async () => {
    const pass = Forwarder.prototype.forward;
    jest.spyOn(Forwarder.prototype, 'forward').mockImplementation(function (this: Forwarder, request, client) {
      return pass.call(this, { ...request, extFields: { ...request.extFields, e: '2' } }, client);
    });
    expect(await isDetected(/a message is in its queue/, 1)).toBe(true);
  });

  it('a re-forwarded send is stored twice', async () => {
    const nothing = { records: [] } as unknown as ReturnType<MessageStore['queryByKey']>;
    jest.spyOn(MessageStore.prototype, 'queryByKey').mockReturnValue(nothing);
    expect(await isDetected(/a request is executed once/, 18)).toBe(true);
  });

  // Random faults rarely leave a re-elected master unaware of its new epoch, so force it.
  it('a stale epoch: a master accepts a request meant for a later epoch', async () => {
    const cluster = new SimulatedCluster({ seed: 1 });
    await cluster.start();
    await cluster.createTopic('orders', 1);
    const client = new RemotingClient(cluster.client('replica'));
    const sendFor = async (epoch: number): Promise<number> => {
      const header = Requests.SendMessageV2.header.encode({
        producerGroup: 'shop',
        topic: 'orders',
        defaultTopic: 'TBW102',
        defaultTopicQueueNums: 1,
        queueId: 0,
        sysFlag: 0,
        bornTimestamp: 1,
        flag: 0,
        properties: '',
        reconsumeTimes: 0,
        unitMode: false,
        maxReconsumeTimes: undefined,
        batch: false,
        bname: undefined,
      });
      const request = { code: RequestCode.SEND_MESSAGE_V2, header: { ...header, [HOP]: String(epoch) } };
      let code = -1;
      void client
        .invoke(cluster.master?.address ?? '', { ...request, body: Buffer.from('x') }, 3000)
        .then((response) => {
          code = response.code;
        });
      await cluster.until('a response', 10_000, () => code >= 0);
      return code;
    };
    const epoch = cluster.groupState()?.masterEpoch ?? 0;
    expect([await sendFor(epoch), await sendFor(epoch + 1)]).toEqual([0, 14]);
    const treat = hopRule.decide.bind(hopRule);
    const stale: typeof treat = (arrival, clientHost) => treat(arrival, { ...clientHost, epoch: Infinity });
    jest.spyOn(hopRule, 'decide').mockImplementation(stale);
    expect(await sendFor(epoch + 1)).toBe(0);
  });
});
