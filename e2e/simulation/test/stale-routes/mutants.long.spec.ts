import { MessageStore } from '@batonmq/broker-store';
import { Forwarder, hopRule } from '@batonmq/broker/internals';
import { Requests, HOP } from '@batonmq/protocol';
import { RemotingClient, RequestCode } from '@batonmq/remoting';
import { SimulatedCluster } from '@batonmq/testing';
import type { PlannedFault } from '../../src';
import { SWITCH, at, isolate, kill, planScript, round } from '../../src/mutants/script';
import { FAULT_ERROR_LOGS } from '../../src/scenario/error-logs';
import { allowErrorLogs } from '../error-logs';
import { seeds } from '../seeds/depth';
import { runStaleRoutes } from './stale-route-run';

beforeEach(() => allowErrorLogs(...FAULT_ERROR_LOGS));

afterEach(() => jest.restoreAllMocks());

describe.each(seeds(1, 5))('forwarding mutants are detected (seed %i)', (seed) => {
  /** The client sends the messages of one queue to the first slave. */
  async function violationsAfter(...faults: PlannedFault[]): Promise<string> {
    const plan = planScript({ cluster: { brokers: 3 }, rounds: [round(1500, ...faults)] }, seed);
    return (await runStaleRoutes(plan)).violations.join('\n');
  }

  it('a loop: a forwarded request is forwarded again', async () => {
    const treat = hopRule.decide.bind(hopRule);
    jest
      .spyOn(hopRule, 'decide')
      .mockImplementation((arrival, clientHost) =>
        treat(clientHost.isMaster ? arrival : { ...arrival, hop: undefined }, clientHost),
      );
    // The first slave does not learn of the switch, and keeps forwarding to the former master.
    const violations = await violationsAfter(at(100, isolate('replica', 'controllers')), at(200, SWITCH, 'last'));
    expect(violations).toMatch(/nothing is forwarded twice/);
  });

  it('a send that is forwarded to another queue', async () => {
    const pass = Forwarder.prototype.forward;
    jest.spyOn(Forwarder.prototype, 'forward').mockImplementation(function (this: Forwarder, request, client) {
      return pass.call(this, { ...request, extFields: { ...request.extFields, e: '2' } }, client);
    });
    expect(await violationsAfter()).toMatch(/a message is in its queue/);
  });

  it('a re-forwarded send is stored twice', async () => {
    const nothing = { records: [] } as unknown as ReturnType<MessageStore['queryByKey']>;
    jest.spyOn(MessageStore.prototype, 'keyQuery').mockReturnValue(() => nothing);
    // The first slave has copied the sends that it forwarded, but their responses wait for the other slave.
    const violations = await violationsAfter(at(100, isolate('replica', 'all'), 'last'), at(600, kill('master')));
    expect(violations).toMatch(/a request is executed once/);
  });

  // Random faults rarely leave a re-elected master unaware of its new epoch, so force it.
  it('a stale epoch: a master accepts a request meant for a later epoch', async () => {
    const cluster = new SimulatedCluster({ seed });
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
