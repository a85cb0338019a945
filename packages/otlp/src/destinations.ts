import { checkMetricsKeys, collectorUrl, readPairs, type MonitoringConfig } from '@batonmq/config';
import type { Host } from '@batonmq/host';
import { withoutIpServerName } from '@batonmq/host/internals';
import { Metadata } from '@grpc/grpc-js';
import { ExportResultCode, type ExportResult } from '@opentelemetry/core';
import { convertLegacyOtlpGrpcOptions, createOtlpGrpcExportDelegate } from '@opentelemetry/otlp-grpc-exporter-base';
import {
  JsonMetricsSerializer,
  MetricsExporterMetricsHelper,
  ProtobufMetricsSerializer,
  type IExportMetricsPartialSuccess,
  type IExportMetricsServiceResponse,
} from '@opentelemetry/otlp-transformer';
import type { ResourceMetrics } from '@opentelemetry/sdk-metrics';

/** An export target and its export interval. */
export interface Destination {
  readonly periodMs: number;
  /** One call at a time. @returns what the destination has objected to, although it accepted the request */
  send(metrics: ResourceMetrics): Promise<IExportMetricsPartialSuccess | undefined>;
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
  const options = convertLegacyOtlpGrpcOptions(
    { url: collectorUrl(target), metadata, timeoutMillis: keys.metricGrpcExporterTimeOutInMills },
    'METRICS',
  );

  // The SDK's OTLPMetricExporter is this same call, but shows neither the responses nor the credentials that it makes
  // from the OTEL_EXPORTER_OTLP_* variables.
  let response: IExportMetricsServiceResponse | undefined;
  const exporter = createOtlpGrpcExportDelegate(
    { ...options, credentials: () => withoutIpServerName(options.credentials()) },
    {
      ...ProtobufMetricsSerializer,
      deserializeResponse: (bytes) => {
        response = ProtobufMetricsSerializer.deserializeResponse(bytes);
        return response;
      },
    },
    'otlp_grpc_metric_exporter',
    MetricsExporterMetricsHelper,
    undefined,
    'MetricsExportService',
    '/opentelemetry.proto.collector.metrics.v1.MetricsService/Export',
  );

  return {
    periodMs: keys.metricGrpcExporterIntervalInMills,
    send: async (metrics) => {
      const { code, error } = await new Promise<ExportResult>((resolve) => {
        response = undefined;
        exporter.export(metrics, resolve);
      });
      if (code !== ExportResultCode.SUCCESS) throw error ?? new Error(`${target} rejected the export`);
      return response?.partialSuccess;
    },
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
      return undefined;
    },
    close: async () => {},
  };
}
