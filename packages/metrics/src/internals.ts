/** For BatonMQ's other packages and tests, at the same version. Not a stable API. */
export { LoopDelay } from './loop-delay';
export { readPairs } from './pairs';
export { labelText, prometheusName } from './prometheus';
export { COLLECTION_SLICE_MS, histogramSeries, scalarSeries } from './series';
export { limitMetrics } from './limit-metrics';
export { CertificateExpiry } from './certificate-expiry';
