export { MetricRegistry } from './metric';
export { prometheusText } from './prometheus';
export { HistogramRecorder } from './histogram-recorder';
export type { Distribution, Metric, Histogram, Labels, ScalarMetric, Point, Unit } from './metric';
