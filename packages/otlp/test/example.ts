import { monitoringConfig, readConfig } from '@batonmq/config';
import { nodeHost, silentLog } from '@batonmq/host';
import { MetricRegistry } from '@batonmq/metrics';
import { OtlpExport } from '../src';

export async function example(): Promise<string> {
  const metricList = new MetricRegistry();
  metricList.add({ name: 'shop_orders', kind: 'gauge', help: 'orders that wait', read: () => 3 });
  const keys = { metricsExporterType: 'LOG', metricLoggingExporterIntervalInMills: '100' };
  const { values } = readConfig(monitoringConfig, new Map(Object.entries(keys)), 'this program');

  let say: (line: string) => void = () => {};
  const line = new Promise<string>((resolve) => {
    say = resolve;
  });
  const host = nodeHost({ ...silentLog, info: (fields) => say(JSON.stringify(fields)) });
  const program = { metrics: metricList, labels: { shop: 'main' }, maxSeries: 1000, hasStarted: () => true };
  const metrics = new OtlpExport(host, program, values);
  await metrics.start();
  const release = host.keepAlive?.(); // the export runs in the background, and does not keep the process alive
  const first = await line;
  release?.();
  await metrics.stop();
  return first; // {"resourceMetrics":[ … "name":"shop_orders" …
}
