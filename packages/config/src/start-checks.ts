import { BatonError } from '@batonmq/host';
import { controllerEtcd } from './controller-etcd';
import { readPairs } from './pairs';
import { controllerPeers } from './peers';
import type { ControllerConfig, MonitoringConfig } from './schemas';

type ExporterKeys = Pick<
  MonitoringConfig,
  'metricsExporterType' | 'metricsGrpcExporterTarget' | 'metricsGrpcExporterHeader'
>;

/** The URL that `metricsGrpcExporterTarget` stands for. */
export const collectorUrl = (target: string): string => (/^https?:\/\//.test(target) ? target : `https://${target}`);

/** @throws BatonError BAD_CONFIG if the selected exporter lacks a key or cannot use it */
export function checkMetricsKeys(keys: ExporterKeys): void {
  if (keys.metricsExporterType !== 'OTLP_GRPC') return;
  const target = keys.metricsGrpcExporterTarget;
  const hint = 'for example metricsGrpcExporterTarget=http://collector:4317';
  if (target === '') {
    throw new BatonError('BAD_CONFIG', 'metricsExporterType=OTLP_GRPC needs metricsGrpcExporterTarget', { hint });
  }
  if (!URL.canParse(collectorUrl(target))) {
    throw new BatonError(
      'BAD_CONFIG',
      `metricsGrpcExporterTarget ${JSON.stringify(target)} is not a URL or host:port`,
      { hint },
    );
  }

  // The headers are secret, so the message has only a position.
  const bad = readPairs(keys.metricsGrpcExporterHeader).findIndex(
    ([name, value]) => !/^[\w.-]+$/.test(name) || /-bin$/i.test(name) || !/^[ -~]*$/.test(value),
  );
  if (bad < 0) return;
  throw new BatonError('BAD_CONFIG', `header ${bad + 1} of metricsGrpcExporterHeader is not valid in gRPC`, {
    hint: 'a name has letters, digits, "_", "." and "-", and does not end in -bin; a value is printable ASCII',
  });
}

/** Makes the checks of a controller's start that need only its keys. @throws BatonError */
export function checkControllerKeys(config: ControllerConfig): void {
  controllerPeers(config);
  controllerEtcd(config);
  checkMetricsKeys(config);
}
