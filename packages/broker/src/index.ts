export { Broker } from './broker';
export { capability, type Capability, type Duties } from './capability';
export { BrokerCore, type BrokerSettings } from './core/core';
export { bodyOf } from './core/shared-table';
export { isUndecided, type Detour } from './core/placement';
export { BrokerRole } from './core/role';
export { PairCounts } from './traffic/pair-counts';
export { ensureTopic } from './topics/create-topic';
export { foldTables } from './metadata/fold-tables';
export { standInAccess } from './access/stand-in-access';
export { BrokerError, type BrokerErrorCode } from './errors';

// What `@batonmq/capabilities` has in its list.
export { coldReads } from './cold-reads/cold-reads';
export { compaction } from './compaction/compaction';
export { accessControl } from './access/access-control';
export { delayLevels } from './delay/delay-levels';
export { forwarding } from './forwarding/forwarding';
export { Forwarder, HOP, NOT_MASTER, type ForwarderOptions, type MasterWatch } from './forwarding/forwarder';
export { PASSED_ON } from './forwarding/passed-on';
export { operators } from './operators/operators';
export { recall } from './recall/recall-messages';
export { repair } from './repair/repair';
export { replies } from './replies/replies';
export { staticTopics } from './static-topics/static-topics';
export { priorities } from './priority/priorities';
export { traceTopic } from './trace-topic/trace-topic';
export { timers } from './timer/timers';
export { transactions } from './transaction/transactions';
