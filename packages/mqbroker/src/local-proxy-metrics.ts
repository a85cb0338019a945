import type { Metric } from '@batonmq/metrics';

/**
 * Merges the metrics of a broker and its in-process proxy, which has no metrics port (metrics.md 7). The proxy's
 * metrics are declared here because it is loaded after metrics are registered.
 * @param ofProxy looks up a proxy metric by name, once the proxy has started
 */
export function withProxyMetrics(ofBroker: Iterable<Metric>, ofProxy: (name: string) => Metric | undefined): Metric[] {
  /** Broker and proxy report request latency under the same name. */
  const joined = (metric: Metric): Metric => {
    if (metric.kind !== 'histogram') return metric;
    return {
      ...metric,
      *read() {
        yield* metric.read();
        const twin = ofProxy(metric.name);
        if (twin?.kind === 'histogram') yield* twin.read();
      },
    };
  };
  const ofProxyOnly = (name: string, kind: 'gauge' | 'counter', help: string): Metric => ({
    name,
    kind,
    help,
    read: () => {
      const metric = ofProxy(name);
      return metric === undefined || metric.kind === 'histogram' ? [] : metric.read();
    },
  });
  return [
    ...Array.from(ofBroker, joined),
    {
      name: 'rocketmq_proxy_up',
      kind: 'gauge',
      help: 'always 1',
      read: () => [{ labels: { proxy_mode: 'local' }, value: 1 }],
    },
    ofProxyOnly('batonmq_proxy_clients', 'gauge', '5.x clients that are connected'),
    { ...ofProxyOnly('batonmq_proxy_tls_expiry', 'gauge', 'time until tlsCertPath expires'), unit: 'seconds' },
  ];
}
