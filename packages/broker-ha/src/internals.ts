/** For BatonMQ's other packages and tests, at the same version. Not a stable API. */
export { IdentityFile } from './controller/identity-file';
export { EpochFile } from './epochs/epoch-file';
