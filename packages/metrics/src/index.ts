export {
  MetricRegistry,
  type Distribution,
  type Histogram,
  type Labels,
  type Metric,
  type MetricDescriptor,
  type Point,
  type ScalarMetric,
  type Unit,
} from './metric';
export { labelText } from './label-text';
export { prometheusText, prometheusName, type PrometheusOptions } from './prometheus';
export { HistogramRecorder } from './histogram-recorder';
export { LoopDelay } from './loop-delay';
export { COLLECTION_SLICE_MS, histogramSeries, scalarSeries } from './series';
export { limitMetrics } from './limit-metrics';
export { CertificateExpiry } from './certificate-expiry';
