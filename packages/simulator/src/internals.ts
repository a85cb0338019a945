/** For BatonMQ's other packages and tests, at the same version. Not a stable API. */
export { fuzz, fuzzEffort } from './fuzz';
export { Mutator } from './mutator';
export { retainedEntries } from './retained-entries';
