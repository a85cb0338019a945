import { BatonError } from '@batonmq/host';
import { controllerEtcd } from './controller-etcd';
import { controllerPeers } from './peers';
import type { ControllerConfig, MonitoringConfig } from './schemas';

/** @throws BatonError BAD_CONFIG if the selected exporter lacks a key */
export function checkMetricsKeys(
  keys: Pick<MonitoringConfig, 'metricsExporterType' | 'metricsGrpcExporterTarget'>,
): void {
  if (keys.metricsExporterType !== 'OTLP_GRPC' || keys.metricsGrpcExporterTarget !== '') return;
  throw new BatonError('BAD_CONFIG', 'metricsExporterType=OTLP_GRPC needs metricsGrpcExporterTarget', {
    hint: 'for example metricsGrpcExporterTarget=http://collector:4317',
  });
}

/** Makes the checks of a controller's start that need only its keys. @throws BatonError */
export function checkControllerKeys(config: ControllerConfig): void {
  controllerPeers(config);
  controllerEtcd(config);
  checkMetricsKeys(config);
}
