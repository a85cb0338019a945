/** For BatonMQ's other packages and tests, at the same version. Not a stable API. */
export { brokerProgram } from './program';
