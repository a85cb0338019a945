import { checkMetricsKeys, collectorUrl, readPairs, type MonitoringConfig } from '@batonmq/config';
import type { Host } from '@batonmq/host';
import { Metadata } from '@grpc/grpc-js';
import { ExportResultCode } from '@opentelemetry/core';
import { OTLPMetricExporter } from '@opentelemetry/exporter-metrics-otlp-grpc';
import { JsonMetricsSerializer } from '@opentelemetry/otlp-transformer';
import type { ResourceMetrics } from '@opentelemetry/sdk-metrics';

/** An export target and its export interval. */
export interface Destination {
  readonly periodMs: number;
  send(metrics: ResourceMetrics): Promise<void>;
  close(): Promise<void>;
}

/**
 * Exports to an OTLP/gRPC endpoint, such as an OpenTelemetry collector (metricsExporterType=OTLP_GRPC).
 * @throws BatonError BAD_CONFIG
 */
export function collector(keys: MonitoringConfig): Destination {
  checkMetricsKeys({ ...keys, metricsExporterType: 'OTLP_GRPC' });
  const target = keys.metricsGrpcExporterTarget;
  const metadata = new Metadata();
  for (const [name, value] of readPairs(keys.metricsGrpcExporterHeader)) metadata.set(name, value);
  const exporter = new OTLPMetricExporter({
    url: collectorUrl(target),
    metadata,
    timeoutMillis: keys.metricGrpcExporterTimeOutInMills,
  });

  return {
    periodMs: keys.metricGrpcExporterIntervalInMills,
    send: (metrics) =>
      new Promise((resolve, reject) =>
        exporter.export(metrics, ({ code, error }) =>
          code === ExportResultCode.SUCCESS ? resolve() : reject(error ?? new Error(`${target} rejected the export`)),
        ),
      ),
    close: () => exporter.shutdown(),
  };
}

/** Exports to the log as OTLP JSON (metricsExporterType=LOG). */
export function logOf({ log }: Host, keys: MonitoringConfig): Destination {
  let lines = 0;
  return {
    periodMs: keys.metricLoggingExporterIntervalInMills,
    send: async (metrics) => {
      const json = JsonMetricsSerializer.serializeRequest(metrics);
      // Number the lines, because the logger may suppress repeated messages.
      log.info(JSON.parse(Buffer.from(json ?? '{}').toString()), `metrics ${++lines}`);
    },
    close: async () => {},
  };
}
