/** For BatonMQ's other packages and tests, at the same version. Not a stable API. */
export { composeProgram } from './launch';
export { paceHttpInput } from './pace-http-input';
export { loadProperties } from './read-properties';
export { requestStop } from './shutdown/stop-request';
export { supervise } from './supervisor/supervise';
export { version } from './version';
export { siblingWorkers } from './workers/worker';
export type { WorkerOptions } from './workers/worker-pool';
export { reportOnQuit } from './diagnostic-report';
