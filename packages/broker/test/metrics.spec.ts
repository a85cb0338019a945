import { RequestCode } from '@batonmq/remoting';
import { BrokerFixture } from './broker-fixture';

it('exports produce, consume and lag metrics', async () => {
  const work = new BrokerFixture();
  await work.start();
  try {
    for (const body of ['one', 'two', 'three']) expect((await work.send('orders', body)).code).toBe(0);
    expect((await work.pull('orders', 0)).code).toBe(0);
    const header = { consumerGroup: 'readers', topic: 'orders', queueId: '0', commitOffset: '1' };
    await work.invoke(RequestCode.UPDATE_CONSUMER_OFFSET, header);
    await work.pull('orders', 3, { suspendMs: 1 });
    const metrics = await work.metrics();
    const value = (series: string): number => {
      const line = metrics.split('\n').find((one) => one.startsWith(`${series} `));
      return line === undefined ? NaN : Number(line.slice(series.length));
    };
    const orders = 'topic="orders",message_type="normal",is_system="false"';
    expect(value(`rocketmq_messages_in_total{${orders}}`)).toBe(3);
    expect(value(`rocketmq_throughput_in_total{${orders}}`)).toBeGreaterThan(3 * 90);
    expect(value('rocketmq_messages_out_total{consumer_group="readers",topic="orders",is_system="false"}')).toBe(3);
    const readers = 'consumer_group="readers",topic="orders",is_system="false",is_retry="false"';
    expect(value(`rocketmq_consumer_lag_messages{${readers}}`)).toBe(2);
    expect(value(`rocketmq_consumer_lag_latency_milliseconds{${readers}}`)).toBeGreaterThanOrEqual(0);
    expect(value(`rocketmq_consumer_inflight_messages{${readers}}`)).toBe(2);
    expect(value(`rocketmq_consumer_ready_messages{${readers}}`)).toBe(0);
    expect(value('batonmq_broker_is_master')).toBe(1);
    expect(metrics).toMatch(
      /rocketmq_rpc_latency_milliseconds_count\{.*request_code="send_message_v2",response_code="success",is_long_polling="false",result="success"\} 3/,
    );
    // Long polling must not appear as request latency.
    expect(metrics).toMatch(
      /request_code="pull_message",response_code="pull_not_found",is_long_polling="true",result="success"\} 1/,
    );
    expect(metrics).toMatch(/rocketmq_storage_size_bytes\{storage_type="local",storage_medium="disk"\} \d+/);
  } finally {
    await work.end();
  }
});

it("reports rates to RocketMQ's tools", async () => {
  const work = new BrokerFixture();
  await work.start();
  try {
    for (const body of ['one', 'two', 'three']) expect((await work.send('orders', body)).code).toBe(0);
    await work.pull('orders', 0);
    const rate = async (statsName: string, statsKey: string): Promise<{ sum: number; tps: number; avgpt: number }> => {
      const { code, body } = await work.invoke(RequestCode.VIEW_BROKER_STATS_DATA, { statsName, statsKey });
      return code === 0 ? JSON.parse(String(body)).statsMinute : { sum: code, tps: 0, avgpt: 0 };
    };
    const sent = await rate('TOPIC_PUT_NUMS', 'orders');
    expect(sent).toMatchObject({ sum: 3, avgpt: 1 });
    expect(sent.tps).toBeGreaterThan(0);
    expect((await rate('TOPIC_PUT_SIZE', 'orders')).sum).toBeGreaterThan(3 * 90);
    expect(await rate('GROUP_GET_NUMS', 'orders@readers')).toMatchObject({ sum: 3, avgpt: 3 });
    expect((await rate('BROKER_PUT_NUMS', 'DefaultCluster')).sum).toBe(3);
    for (const unknown of ['constructor', 'TOPIC_PUT_NUMS']) expect((await rate(unknown, 'nobody')).sum).toBe(1);

    const header = { consumerGroup: 'readers', topic: 'orders', queueId: '0', commitOffset: '1' };
    await work.invoke(RequestCode.UPDATE_CONSUMER_OFFSET, header);
    const progress = await work.invoke(RequestCode.GET_CONSUME_STATS, { consumerGroup: 'readers' });
    expect(Number(/"consumeTps":([\d.]+)/.exec(String(progress.body))?.[1])).toBeGreaterThan(0);
    const table = JSON.parse(String((await work.invoke(RequestCode.GET_BROKER_RUNTIME_INFO)).body)).table;
    expect(table).toMatchObject({ msgPutTotalTodayMorning: '0', msgPutTotalTodayNow: '3', msgGetTotalTodayNow: '3' });
  } finally {
    await work.end();
  }
});

it("forgets a group's pull positions with its offsets", async () => {
  const work = new BrokerFixture();
  await work.start();
  try {
    const pair = { consumerGroup: 'readers', topic: 'orders' };
    const stats = async (): Promise<string> => String((await work.invoke(RequestCode.GET_CONSUME_STATS, pair)).body);
    await work.send('orders', 'one');
    await work.pull('orders', 0);
    await work.invoke(RequestCode.UPDATE_CONSUMER_OFFSET, { ...pair, queueId: '0', commitOffset: '0' });
    expect(await stats()).toContain('"pullOffset":1');
    await work.invoke(RequestCode.DELETE_SUBSCRIPTIONGROUP, { groupName: 'readers', cleanOffset: 'true' });
    expect(await stats()).toContain('"pullOffset":0');
    expect(await stats()).not.toContain('"pullOffset":1');
  } finally {
    await work.end();
  }
});
