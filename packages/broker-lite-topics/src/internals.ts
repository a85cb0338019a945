/** For BatonMQ's other packages and tests, at the same version. Not a stable API. */
export { Cursors } from './cursors/cursors';
export { GroupSession } from './delivery/group-session';
export { DeletionLog } from './topics/deletion-log';
