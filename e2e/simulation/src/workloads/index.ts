import { absentMember, firstGroup, stoppedGroup } from './backlogs';
import { clientOrdered, clientPolling, clientPush } from './client';
import { coldReads } from './cold-reads';
import { compaction } from './compaction';
import { fifoPop } from './fifo-pop';
import { filters } from './filters';
import { groupStarts } from './group-starts';
import { groups } from './groups';
import { hostileTenant } from './hostile-tenant';
import { keptFiles } from './kept-files';
import { liteBursts } from './lite-bursts';
import { liteExclusive, liteExpiry, liteTopics } from './lite-topics';
import { offsetResets } from './offset-resets';
import { pop, priorities } from './pop';
import { proxy } from './proxy';
import { queueLocks } from './queue-locks';
import { queueCounts } from './queue-counts';
import { quotas } from './quotas';
import { remotingProxy } from './remoting-proxy';
import { repair } from './repair';
import { replication } from './replication';
import { requestReply } from './request-reply';
import { delayLevels, recall, timers } from './scheduled';
import { lmq, sends } from './sends';
import { staticTopics } from './static-topics';
import { tiered } from './tiered';
import { topics } from './topics';
import { traces } from './traces';
import { transactions } from './transactions';
import { users } from './users';
import { worker } from './worker';
import type { Workload } from './workload';

/** Each seed draws a subset of these. */
export const workloads: readonly Workload[] = [
  replication,
  sends,
  lmq,
  delayLevels,
  timers,
  recall,
  transactions,
  pop,
  fifoPop,
  priorities,
  liteTopics,
  liteBursts,
  liteExclusive,
  liteExpiry,
  filters,
  compaction,
  coldReads,
  staticTopics,
  requestReply,
  traces,
  repair,
  tiered,
  proxy,
  remotingProxy,
  clientPush,
  clientOrdered,
  clientPolling,
  worker,
  topics,
  groups,
  users,
  offsetResets,
  hostileTenant,
  quotas,
  keptFiles,
  stoppedGroup,
  firstGroup,
  absentMember,
  groupStarts,
  queueCounts,
  queueLocks,
];
