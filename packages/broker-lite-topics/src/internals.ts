/** Internals, exported for tests that inject bugs. Not a stable API. */
export { GroupSession } from './delivery/group-session';
export { Cursors } from './cursors/cursors';
export { DeletionLog } from './topics/deletion-log';
