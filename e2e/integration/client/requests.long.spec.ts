import { capabilities, capability } from '@batonmq/broker';
import { Consumer, Producer, type Delivery } from '@batonmq/client';
import { brokerConfig, part } from '@batonmq/config';
import { Requests } from '@batonmq/protocol';
import { RequestCode } from '@batonmq/remoting';
import { TwoGroups } from '../broker/static-topics/two-groups';
import { settle } from '../support/traffic';

const topic = 'questions';

/** Two replica groups that both have the topic, a requester, and a consumer that replies after `think`. */
async function startRequests(think = async (): Promise<void> => {}) {
  const heartbeats: string[] = [];
  const counter = capability(part(brokerConfig, 'counter', ['brokerName']), ({ requests }, { brokerName }) =>
    requests.intercept(({ code, body }) => {
      if (code === RequestCode.HEART_BEAT && String(body).includes('requesters')) heartbeats.push(brokerName);
      return undefined;
    }),
  );
  const groups = new TwoGroups(1, {}, [counter, ...capabilities]);
  const { cluster } = groups;
  await groups.start();
  const queues = { readQueueNums: 1, writeQueueNums: 1, perm: 6, order: false, topicSysFlag: 0 };
  const header = Requests.UpdateAndCreateTopic.header.encode({ topic, defaultTopic: 'TBW102', ...queues });
  for (const name of ['broker-a', 'broker-b']) await groups.invoke(name, RequestCode.UPDATE_AND_CREATE_TOPIC, header);

  const nameServers = cluster.namesrvAddress;
  const host = cluster.client('expert');
  const replier = new Producer({ host, nameServers });
  const consumer = new Consumer({ host, nameServers, group: 'experts', topic }, async (request) => {
    await think();
    await replier.reply(request, 'yes');
  });
  await settle(cluster, consumer.on('error', () => {}).start());

  const requester = new Producer({ host: cluster.client('requester'), nameServers, group: 'requesters' });
  const request = (brokerName: string) => requester.request({ topic, brokerName, body: '?' }, { timeoutMs: 25_000 });
  async function timeRequest(brokerName: string): Promise<number> {
    const startMs = cluster.world.now();
    const answered = request(brokerName).then(() => cluster.world.now());
    return (await settle(cluster, answered)) - startMs;
  }
  return { groups, cluster, heartbeats, replier, request, timeRequest };
}

it('registers once with each master, also for concurrent requests', async () => {
  const { cluster, heartbeats, request, timeRequest } = await startRequests();
  await settle(cluster, Promise.all([request('broker-a'), request('broker-a')]));
  for (const brokerName of ['broker-a', 'broker-b', 'broker-a']) await timeRequest(brokerName);
  expect(heartbeats.sort()).toEqual(['broker-a', 'broker-b']);
});

it('delays no request to one master while another one does not respond', async () => {
  const { groups, cluster, timeRequest } = await startRequests();
  await timeRequest('broker-a');
  cluster.world.partition(['requester', 'expert'], [groups.master('broker-b').name]);
  for (let count = 0; count < 6; count++) expect(await timeRequest('broker-a')).toBeLessThan(500);
});

it('keeps replying through the master of a request, although that rejects the replies to others who have left', async () => {
  const { groups, cluster, replier, timeRequest } = await startRequests();
  await timeRequest('broker-a');
  cluster.world.partition(['requester', 'expert'], [groups.master('broker-b').name]);
  const fields = { CLUSTER: 'DefaultCluster', CORRELATION_ID: '1', REPLY_TO_CLIENT: 'gone', TTL: '10000' };
  const abandoned = { brokerName: 'broker-a', properties: new Map(Object.entries(fields)) };
  for (let count = 0; count < 100; count++) {
    replier.reply(abandoned as unknown as Delivery, 'yes').catch(() => {});
    await cluster.world.run(100);
    expect(await timeRequest('broker-a')).toBeLessThan(500);
  }
});

it('waits for no heartbeat to a master that has never responded', async () => {
  const { groups, cluster, timeRequest } = await startRequests();
  cluster.world.partition(['requester'], [groups.master('broker-b').name]);
  for (let count = 0; count < 3; count++) expect(await timeRequest('broker-a')).toBeLessThan(500);
});

it('registers again with a master that has restarted, although the request goes to another one', async () => {
  const { groups, cluster, heartbeats, timeRequest } = await startRequests();
  await timeRequest('broker-a');
  const master = groups.master('broker-b');
  master.kill();
  groups.boot(master, 'broker-b');
  await cluster.until('it is master again', 60_000, () => groups.hasMaster('broker-b'));
  heartbeats.length = 0;
  await timeRequest('broker-a');
  expect(heartbeats).toEqual(['broker-b']);
});

it('registers with a new master when a retry goes there', async () => {
  const { groups, heartbeats, timeRequest } = await startRequests();
  await timeRequest('broker-a');
  groups.master('broker-a').kill();
  heartbeats.length = 0;
  await timeRequest('broker-a');
  expect(heartbeats).toEqual(['broker-a']);
});

it.each(['kill', 'crash'] as const)('gets a reply although all its masters end while it waits (%s)', async (end) => {
  let answer: (() => void) | undefined;
  const thought = new Promise<void>((resolve) => {
    answer = resolve;
  });
  let isAsked = false;
  const { groups, cluster, request } = await startRequests(() => {
    isAsked = true;
    return thought;
  });
  const reply = request('broker-a');
  await cluster.until('the consumer has the request', 5000, () => isAsked);
  for (const brokerName of ['broker-a', 'broker-b']) groups.master(brokerName)[end]();
  await cluster.until('there is a new master', 20_000, () => groups.hasMaster('broker-a'));
  answer?.();
  expect(String((await settle(cluster, reply)).body)).toBe('yes');
});
