import { RequestCode } from '@batonmq/remoting';
import { PopScenario } from '../support/pop-scenario';

/** The names of the master's metrics that have a series with this label value. */
function metricsNaming({ cluster }: PopScenario, name: string): string[] {
  return [...cluster.master!.service!.core.metrics].flatMap((metric) => {
    const points = metric.read();
    if (typeof points !== 'object') return [];
    return [...points].some(({ labels = {} }) => Object.values(labels).includes(name)) ? [metric.name] : [];
  });
}

it.each([
  ['group', 'billing', RequestCode.DELETE_SUBSCRIPTIONGROUP, { groupName: 'billing', cleanOffset: true }],
  ['topic', 'Orders', RequestCode.DELETE_TOPIC_IN_BROKER, { topic: 'Orders' }],
])('a deleted %s leaves no metric series, although its checkpoints are read later', async (_, name, code, fields) => {
  const at = await PopScenario.start();
  await at.send('returned');
  await at.pop();
  await at.pass(6000);
  await at.ack(...(await at.pop()));
  await at.send('acknowledged');
  await at.ack(...(await at.pop()));
  expect(metricsNaming(at, name)).toEqual(
    expect.arrayContaining(['rocketmq_messages_out_total', 'rocketmq_pop_revive_retry_messages_total']),
  );

  await at.ok(code, fields);
  await at.pass(6000);
  expect(metricsNaming(at, name)).toEqual([]);
});
