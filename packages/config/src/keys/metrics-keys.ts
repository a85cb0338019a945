import { asHost } from '../address-keys';
import { choice, flag, int, long, text } from '../key-spec';

/**
 * Metrics export; broker and controller have the same keys.
 * @source BrokerConfig, ControllerConfig, MetricsExporterType
 */
export const metricsKeys = {
  metricsExporterType: choice(['DISABLE', 'OTLP_GRPC', 'PROM', 'LOG'], 'DISABLE', {
    aliases: { '0': 'DISABLE', '1': 'OTLP_GRPC', '2': 'PROM', '3': 'LOG' },
    doc: 'metrics exporter; also accepts 0 to 3',
  }),
  metricsGrpcExporterTarget: text('', { doc: 'OTLP endpoint; https:// is prepended unless it starts with http' }),
  metricsGrpcExporterHeader: text('', { doc: 'headers for OTLP, as name:value,name:value', secret: true }),
  metricGrpcExporterTimeOutInMills: long(3000, { min: 1, unit: 'ms', doc: 'OTLP export timeout' }),
  metricGrpcExporterIntervalInMills: long(60000, { min: 1, unit: 'ms', doc: 'interval for OTLP export' }),
  metricLoggingExporterIntervalInMills: long(10000, { min: 1, unit: 'ms', doc: 'interval for export to the log' }),
  metricsPromExporterPort: int(5557, { min: 0, max: 65535, unit: 'port', doc: 'where Prometheus scrapes' }),
  metricsPromExporterHost: asHost(text('', { doc: 'address Prometheus scrapes; empty: bindAddress and 127.0.0.1' })),
  metricsLabel: text('', { doc: 'labels added to every series, as name:value,name:value' }),
  metricsOtelCardinalityLimit: int(50000, {
    min: 1,
    unit: 'series',
    doc: 'maximum series per metric; the excess is merged into one overflow series',
  }),
  metricsInDelta: flag(false, { doc: 'delta instead of cumulative temporality' }),
};

/** Health check and metrics keys common to all programs. */
export const monitoringKeys = {
  ...metricsKeys,
  operatorPort: int(0, {
    min: 0,
    max: 65535,
    unit: 'port',
    doc: 'HTTP port with /healthz, /readyz, /isSafeToStop and /metrics; 0: none',
  }),
  operatorHost: asHost(text('', { doc: 'bind address of operatorPort; empty: bindAddress and 127.0.0.1' })),
};
