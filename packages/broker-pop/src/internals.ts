/** For BatonMQ's other packages and tests, at the same version. Not a stable API. */
export { CheckpointWriter } from './in-flight/checkpoint-writer';
export { InheritedInFlight } from './in-flight/inherited-in-flight';
export { ReviveTracker } from './revive/revive-tracker';
