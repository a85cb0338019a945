export { MetricRegistry } from './metric';
export { prometheusText, type PrometheusOptions } from './prometheus';
export { HistogramRecorder } from './histogram-recorder';
export type { Distribution, Histogram, Labels, Metric, MetricDescriptor, Point, ScalarMetric, Unit } from './metric';
