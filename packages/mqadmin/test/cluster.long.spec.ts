import { Consumer, Producer } from '@batonmq/client';
import { startCluster, type LiveCluster } from '@batonmq/testing';
import { mqadmin, mqadminOnTerminal } from './command-line';
import { virtual } from './virtual-machine';

jest.mock('@batonmq/host', () => ({
  ...jest.requireActual<object>('@batonmq/host'),
  nodeHost: () => virtual.host,
  freePorts: async (count: number) => virtual.freePorts(count),
}));

const TOPIC = 'orders';

describe('mqadmin against a cluster', () => {
  let mq: LiveCluster;
  let producer: Producer;
  let master: string;
  const run = (...argv: string[]) => mqadmin(...argv, '-n', mq.nameServers);
  const json = async (...argv: string[]): Promise<unknown> => {
    const { code, out, error } = await run(...argv, '--json');
    if (code !== 0) throw new Error(`${argv.join(' ')} ended with ${code}: ${error}${out}`);
    return JSON.parse(out);
  };

  beforeAll(
    virtual.run(async () => {
      mq = await startCluster({ brokerProperties: { enableLmq: 'true', enableMultiDispatch: 'true' } });
      await mq.createTopic(TOPIC, 2);
      producer = new Producer({ nameServers: mq.nameServers, group: 'shop' });
      for (const number of ['1', '2', '3']) {
        await producer.send({
          topic: TOPIC,
          body: `order ${number}`,
          keys: [`k${number}`, 'all'],
          tags: 'new',
          queueId: 0,
        });
      }
      master = (await mq.master()).address;
    }),
  );
  afterAll(
    virtual.run(async () => {
      await producer?.stop();
      await mq?.stop();
    }),
  );

  it.each([
    [
      'updatetopic -t spelled -c DefaultCluster',
      /success\.\nTopicConfig \[topicName=spelled, readQueueNums=8, writeQueueNums=8, perm=RW-,/,
      '',
    ],
    ['TopicStatus topicList -t orders', /#Max Offset/, 'mqadmin: the argument topicList is ignored\n'],
    [
      'updateSubGroup -g spelled -c DefaultCluster -r 3',
      /success\.\nSubscriptionGroupConfig\{groupName=spelled, consumeEnable=true, .*retryMaxTimes=3,/,
      '',
    ],
  ])(
    'runs the line of a script: %s',
    virtual.run(async (line, printed, error) => {
      expect(await run(...line.split(' '))).toEqual({ code: 0, out: expect.stringMatching(printed), error });
    }),
  );

  describe('with control characters from a client', () => {
    const text = '订单\u001b[2J\u009b\nforged';
    const escaped = '订单\\u001b[2J\\u009b\\nforged';
    beforeAll(
      virtual.run(async () => {
        await mq.createTopic('hostile', 1);
        await producer.send({ topic: 'hostile', body: text, tags: text });
      }),
    );

    it.each(['printMsg', 'consumeMessage', 'queryMsgByOffset -b broker-a -i 0 -o 0'])(
      '%s escapes them, except in a body that is piped',
      virtual.run(async (line) => {
        const argv = [...line.split(' '), '-t', 'hostile', '-n', mq.nameServers];
        const piped = (await mqadmin(...argv)).out;
        expect(piped.split(text)).toEqual([expect.stringContaining(escaped), '\n']);
        expect((await mqadminOnTerminal(...argv)).out).toBe(piped.replace(text, escaped));
      }),
    );

    it(
      'escapes them in JSON, which keeps its value',
      virtual.run(async () => {
        const { out } = await run('printMsg', '-t', 'hostile', '--json');
        expect(out).toContain(`"body": "${escaped}"`);
        expect(JSON.parse(out)).toMatchObject([{ body: text, tags: text }]);
      }),
    );

    it(
      'escapes them in an error and in a plan',
      virtual.run(async () => {
        expect((await run('queryMsgByKey', '-t', 'hostile', '-k', text)).error).toContain(escaped);
        expect((await run('deleteUser', '-b', master, '-u', text, '--dry-run')).out).toContain(escaped);
      }),
    );
  });

  it(
    'keeps an order list in step with its topic',
    virtual.run(async () => {
      const change = (line: string) => json(...line.split(' '), '-t', 'listed', '-c', 'DefaultCluster');
      const list = () => json('updateOrderConf', '-m', 'get', '-t', 'listed');
      await change('updateTopic -o true');
      await change('updateTopic -o false -w 2');
      expect(await list()).toMatchObject({ orderConf: 'broker-a:2' });
      await change('deleteTopic -y');
      await expect(list()).rejects.toThrow('No config item');
      await change('updateTopic');
      await json('updateOrderConf', '-m', 'put', '-t', 'listed', '-v', 'broker-a:8;other:4');
      await change('deleteTopic -y');
      expect(await list()).toMatchObject({ orderConf: 'other:4' });
    }),
  );

  it.each(['addWritePerm -b broker-a', 'deleteTopic -t partly -c DefaultCluster -y'])(
    'says where %s is done if a name server is down',
    virtual.run(async (line) => {
      await mq.createTopic('partly', 1);
      const { code, error } = await mqadmin(...line.split(' '), '-n', `${mq.nameServers};127.0.0.1:1`);
      expect([code, error]).toEqual([
        4,
        expect.stringMatching(`done only at .*${mq.nameServers.replaceAll(';', ', ')}; failed at 127.0.0.1:1:`),
      ]);
    }),
  );

  it.each([
    ['clusterList', [], /DefaultCluster +broker-a +0 +127\.0\.0\.1:\d+ +V5_3_3/],
    ['topicList', [], /^orders$/m],
    ['topicRoute', ['-t', TOPIC, '-l'], /DefaultCluster +broker-a .* 2 +2 +6$/m],
    ['topicStatus', ['-t', TOPIC], /^broker-a +0 +0 +3 +\d{4}-/m],
    ['topicClusterList', ['-t', TOPIC], /^DefaultCluster$/m],
    ['queryMsgByKey', ['-t', TOPIC, '-k', 'k2'], /^[0-9A-F]{32} +broker-a +0 +1 /m],
    ['queryMsgByOffset', ['-t', TOPIC, '-b', 'broker-a', '-i', '0', '-o', '2'], /Message Body: +order 3/],
    ['printMsg', ['-t', TOPIC, '-s', 'new'], /BODY: order 1\n.*BODY: order 2/],
    ['printMsgByQueue', ['-t', TOPIC, '-a', 'broker-a', '-i', '0', '-f', 'true'], /Tag: new +Count: 3/],
    ['consumeMessage', ['-t', TOPIC, '-c', '1'], /^MSGID: \w+ broker-a\/0\/0 .* BODY: order 1$/m],
    ['getBrokerConfig', ['-c', 'DefaultCluster'], /allAckInSyncStateSet += {2}true/],
    ['brokerStatus', ['-c', 'DefaultCluster'], /commitLogMaxOffset +: \d+/],
    ['haStatus', ['-c', 'DefaultCluster'], /#InSyncSlaveNum\t1\n#SlaveAddr/],
    ['getBrokerEpoch', ['-b', 'broker-a'], /#Epoch: EpochEntry\{epoch=1, startOffset=0, endOffset=\d+\}/],
    ['getNamesrvConfig', [], /listenPort += {2}\d+/],
    ['producerConnection', ['-g', 'shop'], /@\d+#[0-9a-f]{8} +127\.0\.0\.1/],
    ['exportMetadata', ['-c', 'DefaultCluster', '-t'], /"topicName": "orders"/],
    ['allocateMQ', ['-t', TOPIC, '-i', '10.0.0.1,10.0.0.2'], /10\.0\.0\.1.*queueId":0.*10\.0\.0\.2.*queueId":1/],
  ])(
    '%s %j',
    virtual.run(async (name, argv, expected) => {
      const { code, out, error } = await run(name, ...argv);
      expect([code, error, out]).toEqual([0, '', expect.stringMatching(expected)]);
      expect(JSON.parse((await run(name, ...argv, '--json')).out)).toBeDefined();
    }),
  );

  it(
    'finds a message by both of its ids',
    virtual.run(async () => {
      const { messageId, offsetMessageId } = await producer.send({ topic: TOPIC, body: 'wanted' });
      for (const id of [messageId, offsetMessageId]) {
        expect(await json('queryMsgById', '-t', TOPIC, '-i', id)).toMatchObject([{ body: 'wanted', messageId }]);
      }
    }),
  );

  it(
    'finds a message by its unique id only within the given times',
    virtual.run(async () => {
      const { messageId } = await producer.send({ topic: TOPIC, body: 'wanted' });
      const query = (...times: string[]) => run('queryMsgByUniqueKey', '-t', TOPIC, '-i', messageId, ...times);
      expect((await query('-s', '2020-01-01', '-e', '2200-01-01')).out).toContain('wanted');
      expect([(await query('-e', '2020-01-01')).code, (await query('-s', '2200-01-01')).code]).toEqual([3, 3]);
    }),
  );

  it(
    'sends a message again, but not to another topic',
    virtual.run(async () => {
      await mq.createTopic('resent', 1);
      const { messageId, offsetMessageId } = await producer.send({ topic: 'resent', body: 'again', tags: 'paid' });
      expect((await run('queryMsgById', '-t', TOPIC, '-i', offsetMessageId, '-s', 'true')).error).toMatch(
        /sent to resent/,
      );
      await json('queryMsgById', '-t', 'resent', '-i', messageId, '-s', 'false');
      expect((await run('queryMsgById', '-t', 'resent', '-i', messageId, '-s', 'true')).out).toContain('SEND_OK');
      const copy = { messageId, tags: 'paid', body: Buffer.from('again') };
      expect(await mq.messages('resent')).toMatchObject([copy, copy]);
    }),
  );

  it(
    'reads an LMQ through the route of its parent topic',
    virtual.run(async () => {
      await producer.send({ topic: TOPIC, body: 'light', queueId: 0, properties: { INNER_MULTI_DISPATCH: '%LMQ%a' } });
      const expected = [{ body: 'light', queueOffset: 0 }];
      expect(await json('printMsg', '-t', '%LMQ%a', '-l', TOPIC)).toMatchObject(expected);
      const queue = ['-t', '%LMQ%a', '-b', 'broker-a', '-i', '0'];
      expect(await json('queryMsgByOffset', ...queue, '-o', '0', '-r', TOPIC)).toMatchObject(expected);
    }),
  );

  it.each([
    [['topicStatus', '-t', 'nowhere'], /nowhere/],
    [['getConsumerConfig', '-g', 'nobody'], /no broker has the consumer group nobody/],
    [['consumerConnection', '-g', 'nobody'], /online/],
    [['queryMsgByOffset', '-t', TOPIC, '-b', 'broker-a', '-i', '1', '-o', '99'], /has no message 99/],
    [['clusterList', '-c', 'Elsewhere'], /there are: DefaultCluster/],
  ])(
    '%j exits with 3 (not found)',
    virtual.run(async (argv, text) => {
      const { code, error } = await run(...argv);
      expect([code, error]).toEqual([3, expect.stringMatching(text)]);
    }),
  );

  it(
    'creates a topic, shows what deleting it would do, and deletes it',
    virtual.run(async () => {
      const where = ['-t', 'short', '-c', 'DefaultCluster'];
      expect((await run('updateTopic', ...where, '-r', '3', '-w', '3')).out).toBe(
        `create topic to ${master} success.\nTopicConfig [topicName=short, readQueueNums=3, writeQueueNums=3, perm=RW-, ` +
          'topicFilterType=SINGLE_TAG, topicSysFlag=0, order=false, attributes={}]\n',
      );
      await run('updateTopicPerm', ...where, '-p', '4');
      expect(await json('topicRoute', '-t', 'short')).toMatchObject({ queueDatas: [{ perm: 4, readQueueNums: 3 }] });
      const dry = await run('deleteTopic', ...where, '--dry-run');
      expect([dry.code, dry.out]).toEqual([0, `would delete the topic short with 0 messages from ${master}\n`]);
      expect(await json('topicList')).toContain('short');
      expect((await run('deleteTopic', ...where)).code).toBe(0);
      expect(await json('topicList')).not.toContain('short');
    }),
  );

  it(
    'writes a trace, finds it, and shows the queue',
    virtual.run(async () => {
      const sent = ['-t', TOPIC, '-p', 'hello', '-b', 'broker-a', '-i', '1', '-k', 'traced'];
      const { messageId } = (await json('sendMessage', ...sent, '-m', 'true')) as { messageId: string };
      const { out } = await run('queryMsgTraceById', '-i', messageId);
      expect(out).toMatch(/^Pub +TOOLS_PRODUCER +127\.0\.0\.1:\d+ .*success$/m);
      for (const broker of [master, 'broker-a']) {
        expect((await run('queryCq', '-t', TOPIC, '-q', '1', '-i', '0', '-b', broker)).out).toMatch(
          /^max: \d+, min: 0$/m,
        );
      }
      expect((await run('queryCq', '-t', TOPIC, '-q', '1', '-i', '0', '-b', 'broker-z')).code).toBe(3);
    }),
  );

  it(
    'shows the offsets and members of a group',
    virtual.run(async () => {
      let all: () => void = () => {};
      const done = new Promise<void>((resolve) => {
        all = resolve;
      });
      const seen = new Set<string>();
      const consumer = new Consumer({ nameServers: mq.nameServers, group: 'billing', topic: TOPIC }, ({ body }) => {
        if (seen.add(String(body)).size >= 3) all();
      });
      await consumer.start();
      await done;
      const { out } = await run('consumerConnection', '-g', 'billing');
      expect(out).toMatch(/^orders +\*$/m);
      await consumer.stop();
      expect(await json('consumerProgress', '-g', 'billing', '-t', TOPIC)).toMatchObject({ lag: 0, online: 0 });
      const overview = await run('consumerProgress');
      expect(overview.out).toMatch(/^billing +0 +OFFLINE/m);
    }),
  );

  it(
    'switches the master and reports the new one',
    virtual.run(async () => {
      const group = ['-a', mq.controllers, '-b', 'broker-a'];
      const before = (await json('getSyncStateSet', ...group)) as Record<
        string,
        { masterBrokerId: number; inSync: { brokerId: number }[] }
      >;
      const state = before['broker-a'];
      const next = state?.inSync.find(({ brokerId }) => brokerId !== state.masterBrokerId)?.brokerId ?? 0;
      const { code, out } = await run(
        'electMaster',
        '-a',
        mq.controllers,
        '-b',
        String(next),
        '-bn',
        'broker-a',
        '-c',
        'DefaultCluster',
      );
      expect([code, out]).toEqual([0, expect.stringMatching(/#MasterEpoch\t2/)]);
      expect((await run('getControllerMetaData', '-a', mq.controllers)).out).toContain(
        `#ControllerLeaderAddress\t${mq.controllers}`,
      );
      await mq.waitForSync();
      expect(await json('electionHistory', '-a', mq.controllers, '-b', 'broker-a')).toMatchObject({
        elections: [
          { masterEpoch: 2, masterBrokerId: next, cause: 'operator', because: 'designated', loss: { verdict: 'none' } },
          { masterEpoch: 1, cause: 'broker-request' },
        ],
      });
      expect((await run('electionHistory', '-a', mq.controllers)).out).toMatch(
        /operator +\S+ +none .*:\d+ -> .*:\d+[^]*broker-request[^]*\d joined +caught-up +\S+:\d+ +\[1, 2\]/,
      );
      const preview = await run('previewElection', '-a', mq.controllers, '-b', 'broker-a');
      expect(preview.out).toMatch(/^ *\d +127\.0\.0\.1:\d+ +true +true +2 +\d+ +0 +clean$/m);
    }),
  );
});
