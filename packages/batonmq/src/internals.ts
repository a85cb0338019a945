/** For BatonMQ's other packages and tests, at the same version. Not a stable API. */
export type { DemoResult } from './demo/demo';
