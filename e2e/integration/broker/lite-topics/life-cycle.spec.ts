import { encodeBatch, pair, liteQueueName } from '@batonmq/message';
import { prometheusText } from '@batonmq/metrics';
import { Requests } from '@batonmq/protocol';
import { RemotingClient, RequestCode, type OutgoingRequest } from '@batonmq/remoting';
import { allowErrorLogs } from '../../support/error-logs';
import { EXPIRING, PARENT, liteFixture, numbers } from './fixture';

describe('a lite topic', () => {
  it('expires on every replica, and its subscriber gets the next message at offset 0', async () => {
    const { cluster, consume, send, run, until, ends, failover } = await liteFixture({}, EXPIRING);
    const { consumer, received } = await consume('c');
    await run(consumer.subscribe('a'));
    await send('a', '0', '1');
    await cluster.world.run(50_000);
    expect(ends('a')).toEqual([2, 2]);
    await until(() => ends('a').every((end) => end === 0), 15_000);
    await failover();
    await send('a', 'again');
    await until(() => received.length === 3);
    expect(received.map(({ queueOffset }) => queueOffset)).toEqual([0, 1, 0]);
  });

  it('does not expire because the clock of its master jumps ahead', async () => {
    const { cluster, send, ends } = await liteFixture({}, EXPIRING);
    await send('a', '0', '1');
    cluster.master!.machine.shiftWallClock(86_400_000);
    await cluster.world.run(15_000);
    expect(ends('a')).toEqual([2, 2]);
  });

  it('leaves no counter of a deleted parent', async () => {
    const { cluster, client, send, run } = await liteFixture({}, EXPIRING);
    const metrics = async (): Promise<string> => {
      let text = '';
      for await (const piece of prometheusText(client.host, cluster.master!.service!.core.metrics)) text += piece;
      return text;
    };
    await send('a', '0');
    await cluster.world.run(65_000);
    expect(await run(metrics())).toMatch(/lite_expired_total.*replies/);
    const deletion = { code: RequestCode.DELETE_TOPIC_IN_BROKER, header: { topic: PARENT } };
    await run(new RemotingClient(client.host).invoke(cluster.master?.address ?? '', deletion, 3000));
    await cluster.world.run(100);
    expect(await run(metrics())).not.toMatch(/lite_expired_total.*replies/);
  });

  it('accepts a message that arrives while its expiry is being replicated', async () => {
    const { cluster, producer, send, run, until, ends } = await liteFixture({}, EXPIRING);
    await send('a', '0', '1');
    const master = cluster.master;
    const slave = cluster.brokers.find((one) => one !== cluster.master);
    await cluster.world.run(55_000);
    const logEnd = master?.service?.store.log.maxOffset() ?? 0;
    await until(() => (master?.service?.store.log.maxOffset() ?? 0) > logEnd);
    cluster.partition([master?.name ?? ''], [slave?.name ?? '']);
    const sending = producer.send({ topic: PARENT, liteTopic: 'a', body: 'new' });
    await cluster.world.run(50);
    cluster.heal();
    expect(await run(sending)).toMatchObject({ attempts: 1 });
    await until(() => ends('a').every((end) => end === 1));
  });

  it('stays expired after a power loss, and leaves no cursor behind', async () => {
    const { cluster, consume, send, run, until, ends } = await liteFixture(
      {},
      { ...EXPIRING, flushDiskType: 'SYNC_FLUSH' },
    );
    const { consumer } = await consume('c');
    await run(consumer.subscribe('a'));
    await send('a', '0', '1');
    await cluster.world.run(100);
    await run(consumer.stop());
    await until(() => ends('a').every((end) => end === 0));
    await send('b', 'flushes the log');
    for (const { name } of cluster.brokers) cluster.crash(name);
    await cluster.start();
    expect(ends('a')).toEqual([0, 0]);
    await until(() => cluster.brokers.every(({ service }) => service?.store.lmqs.count() === 0));
  });

  it('stays expired on a replica that rebuilds its LMQ index and has to repair the log for that', async () => {
    const { cluster, send, run, until, ends } = await liteFixture({}, EXPIRING);
    allowErrorLogs(/corrupt range in the commit log/);
    await send('a', 'damaged', 'intact');
    await until(() => ends('a').every((end) => end === 0));
    await send('b', 'later');
    await cluster.world.run(100);
    const slave = cluster.brokers.find((one) => one !== cluster.master)!;
    await run(slave.stop());
    const { files } = slave.machine.boot();
    const path = `/store/commitlog/${'0'.repeat(20)}`;
    const segment = Buffer.from(files.readAll(path)!);
    segment.write('D', segment.indexOf('damaged'));
    files.replace(path, segment);
    files.removeTree('/store/lmqindex');
    slave.kill();
    slave.start();
    await until(() => cluster.isComplete());
    expect([ends('a'), ends('b')]).toEqual([
      [0, 0],
      [1, 1],
    ]);
  });

  it('continues on a replica that RocketMQ ran without indexing it', async () => {
    const { cluster, admin, producer, send, run, until, ends } = await liteFixture();
    await send('a', '0', '1');
    await run(
      admin.topics.save(cluster.master?.address ?? '', {
        topicName: 'orders',
        readQueueNums: 1,
        writeQueueNums: 1,
        perm: 6,
      }),
    );
    await run(producer.send({ topic: 'orders', body: 'the only record that a clean start dispatches again' }));
    await cluster.world.run(3000);
    const slave = cluster.brokers.find((one) => one !== cluster.master)!;
    await run(slave.stop());
    const { files } = slave.machine.boot();
    files.removeTree('/store/lmqindex');
    files.remove('/store/lmqstart');
    slave.kill();
    slave.start();
    await until(() => slave.service?.role.current === 'slave');
    expect(ends('a')).toEqual([2, 2]);
  });

  it('is deleted with its parent, and a group loses its cursors when it is deleted', async () => {
    const { cluster, admin, consume, send, run, until, ends, createParent, createGroup } = await liteFixture(
      {},
      { liteTtlCheckInterval: '20000' },
    );
    await send('a', 'old');
    await send('b', 'old');
    await run(admin.topics.delete(PARENT, {}));
    await createParent();
    await send('a', 'new');
    const { consumer, bodies } = await consume('c');
    for (const name of ['a', 'b']) await run(consumer.subscribe(name));
    await until(() => ends('b').every((end) => end === 0));
    expect(bodies()).toEqual(['new']);
    await run(admin.groups.delete(cluster.master?.address ?? '', 'gateway', false));
    await createGroup('gateway');
    await until(() => bodies().length === 2);
  });

  it('is read again by a new group of the same name, also if the last record before the deletion is an ack', async () => {
    const { cluster, admin, consume, send, run, until, createGroup } = await liteFixture();
    await send('a', '0');
    const { consumer, bodies } = await consume('c');
    await run(consumer.subscribe('a'));
    await cluster.world.run(100);
    await run(admin.groups.delete(cluster.master?.address ?? '', 'gateway', false));
    await createGroup('gateway');
    await until(() => bodies().length === 2, 15_000);
  });

  it('of a new parent of the same name reaches a wildcard group that had read further in the old one', async () => {
    const { cluster, admin, consume, send, run, until, createParent } = await liteFixture({
      '+lite.sub.wildcard': 'true',
    });
    await send('a', '0', '1');
    const { bodies } = await consume('c');
    // The next poll stores the position of the scan, as the last record of the log.
    await cluster.world.run(12_000);
    await run(admin.topics.delete(PARENT, {}));
    await createParent();
    await send('a', 'new');
    await until(() => bodies().includes('new'), 15_000);
  });

  it('gets its dead letters back in its own replica group', async () => {
    const { cluster, admin, consume, sendToEach, run, until } = await liteFixture({}, {}, 2);
    const { consumer, received } = await consume('c', { maxRetries: 0 }, () => {
      if (received.length <= 8) throw new Error('declined');
    });
    for (const name of numbers(8)) await run(consumer.subscribe(name));
    await sendToEach(numbers(8), (name) => name);
    await cluster.world.run(3000);
    expect(await run(admin.deadLetters.redrive('gateway', { topic: PARENT }))).toBe(8);
    await until(() => received.length === 16, 1000);
    expect(new Set(received.map(({ liteTopic, brokerName }) => `${liteTopic} ${brokerName}`)).size).toBe(8);
  });

  it('and its cursors cannot be written as ordinary LMQs', async () => {
    const { cluster, client, run } = await liteFixture({}, { enableLmq: 'true', enableMultiDispatch: 'true' });
    await cluster.createTopic('orders', 1);
    const remoting = new RemotingClient(client.host);
    const codeOf = async (topic: string, lmqNames?: string): Promise<number> => {
      const header = {
        producerGroup: 'p',
        topic,
        defaultTopic: 'TBW102',
        defaultTopicQueueNums: 1,
        queueId: 0,
        sysFlag: 0,
        bornTimestamp: 0,
        flag: 0,
        reconsumeTimes: 0,
        unitMode: false,
        batch: false,
        properties: lmqNames === undefined ? '' : `INNER_MULTI_DISPATCH\u0001${lmqNames}\u0002`,
      };
      const request = Requests.SendMessageV2.request(header, Buffer.from('x'));
      return (await run(remoting.invoke(cluster.master?.address ?? '', request, 5000))).code;
    };
    const codes = [];
    for (const lmq of [`%LMQ%$${PARENT}$a`, `%LMQ%$${PARENT}@gateway$a`, '%LMQ%$other$a', '%LMQ%device']) {
      codes.push([await codeOf(lmq), await codeOf('orders', `%LMQ%first,${lmq}`)].join());
    }
    expect(codes).toEqual(['13,13', '13,13', '0,0', '0,0']);
  });

  it('continues at the offset that a Java broker has left', async () => {
    const { cluster, consume, send, run, until } = await liteFixture();
    await send('a', '0', '1', '2');
    cluster.master?.service?.core.offsets.commit(`%LMQ%$${PARENT}$a`, 'gateway', 0, 2);
    const { consumer, bodies } = await consume('c');
    await run(consumer.subscribe('a'));
    await until(() => bodies().length > 0);
    expect(bodies()).toEqual(['2']);
  });

  it('is counted in the metrics, with its lag and the messages that expire unread', async () => {
    const { cluster, send, run, until, ends } = await liteFixture(
      { '+lite.sub.wildcard': 'true' },
      { ...EXPIRING, liteLagCountMetricsEnable: 'true' },
    );
    const host = cluster.client('prometheus');
    const scrape = async (): Promise<string[]> => {
      let text = '';
      for await (const piece of prometheusText(host, cluster.master!.service!.core.metrics)) text += piece;
      return text.match(/^(rocketmq_lmq|batonmq_lite)_.* [1-9]\d*$/gm)?.map((line) => line.replace(/\{.*\}/, '')) ?? [];
    };
    await send('a', '0', '1');
    await cluster.world.run(100);
    expect(await run(scrape())).toEqual([
      'rocketmq_lmq_number 1',
      'batonmq_lite_lag_messages 2',
      expect.stringMatching(/^batonmq_lite_lag_latency_milliseconds [1-9]/),
    ]);
    await until(() => ends('a').every((end) => end === 0));
    expect(await run(scrape())).toEqual([
      'batonmq_lite_expired_total 1',
      'batonmq_lite_expired_unread_messages_total 2',
    ]);
  });

  it('is not created above the quota, with an invalid name, or under another kind of topic', async () => {
    const { cluster, producer, send, run } = await liteFixture(
      {},
      { enableLmqQuota: 'true', maxLmqConsumeQueueNum: '2' },
    );
    const codeOf = (sending: Promise<unknown>) =>
      sending.then(
        () => 0,
        (error: { responseCode: number }) => error.responseCode,
      );
    const codes = await run(
      Promise.all(['a', 'b', 'c'].map((liteTopic) => codeOf(producer.send({ topic: PARENT, liteTopic, body: 'x' })))),
    );
    expect(codes).toEqual([0, 0, 2017]);
    await send('a', 'existing ones go on');
    await cluster.createTopic('orders', 1);
    const message = (name: string, topic = PARENT) => ({ topic, body: 'x', properties: { __LITE_TOPIC: name } });
    const invalid = [
      ...['a/b', 'a$b', 'a,b', 'x'.repeat(65)].map((name) => producer.send(message(name))),
      producer.send(message('a', 'orders')),
      producer.send({ ...message('a'), delayMs: 5000 }),
      producer.sendBatch([message('a'), message('a')]),
    ];
    expect(await run(Promise.all(invalid.map(codeOf)))).toEqual(Array<number>(7).fill(13));
  });

  it('cannot be sent in a batch that would be stored as one record', async () => {
    const { cluster, client, admin, run } = await liteFixture();
    const address = cluster.master?.address ?? '';
    const topic = { topicName: 'batches', readQueueNums: 1, writeQueueNums: 1, perm: 6 };
    await run(admin.topics.save(address, { ...topic, attributes: '+message.type=LITE,+queue.type=BatchCQ' }));
    const header = { a: 'p', b: 'batches', c: 'TBW102', d: '1', e: '0', f: '0', g: '1', h: '0', m: 'true' };
    const request = {
      code: RequestCode.SEND_BATCH_MESSAGE,
      header: { ...header, i: pair('UNIQ_KEY', 'batch') },
      body: encodeBatch([{ body: Buffer.from('x'), properties: pair('__LITE_TOPIC', 'a') }]),
    };
    const response = await run(new RemotingClient(client.host).invoke(address, request, 5000));
    expect(response).toMatchObject({ code: 13, remark: expect.stringContaining('one by one') });
  });
});

it('rejects changes of consumer offsets for a lite group, which would have no effect', async () => {
  const { cluster, admin, run } = await liteFixture();
  await expect(run(admin.offsets.planOfflineReset('gateway', PARENT, 0))).rejects.toThrow('gateway is a lite group');
  const operator = new RemotingClient(cluster.client('operator'));
  for (const request of [
    Requests.InvokeBrokerToResetOffset.request({ topic: PARENT, group: 'gateway', queueId: -1, timestamp: 0 }),
    Requests.UpdateConsumerOffset.request({ topic: PARENT, consumerGroup: 'gateway', queueId: 0, commitOffset: 0 }),
    Requests.CloneGroupOffset.request({ topic: PARENT, srcGroup: 'other', destGroup: 'gateway' }),
  ]) {
    const { remark } = await run(operator.invoke(cluster.master?.address ?? '', request, 3000));
    expect(remark).toContain('gateway is a lite group');
  }
});

it('gives a group no message of a lite topic whose parent it is forbidden to read', async () => {
  const { cluster, consume, send, run } = await liteFixture();
  const operator = new RemotingClient(cluster.client('operator'));
  const ask = (request: OutgoingRequest) => run(operator.invoke(cluster.master?.address ?? '', request, 3000));
  const { consumer, received } = await consume('c');
  await run(consumer.subscribe('a'));
  await cluster.world.run(1000);
  await ask(Requests.UpdateAndGetGroupForbidden.request({ group: 'gateway', topic: PARENT, readable: false }));
  await send('a', 'secret');
  await cluster.world.run(1000);
  expect(received).toEqual([]);
  const pull = { consumerGroup: 'gateway', queueId: 0, queueOffset: 0, maxMsgNums: 1, sysFlag: 4, subscription: '*' };
  for (const target of [{ topic: PARENT, liteTopic: 'a' }, { topic: liteQueueName(PARENT, 'a') }]) {
    const response = await ask(
      Requests.PullMessage.request({ ...pull, ...target, commitOffset: 0, subVersion: 0, suspendTimeoutMillis: 0 }),
    );
    expect(response).toMatchObject({ code: 16, extFields: { forbiddenType: '5' } });
  }
});
