import type { Capability } from '../capability';
import { accessControl } from './access/access-control';
import { coldReads } from './cold-reads/cold-reads';
import { compaction } from './compaction/compaction';
import { delayLevels } from './delay/delay-levels';
import { forwarding } from './forwarding/forwarding';
import { liteTopics } from './lite-topics/lite-topics';
import { operators } from './operators/operators';
import { pop } from './pop/pop';
import { priorities } from './priority/priorities';
import { quotas } from './quotas/quotas';
import { recall } from './recall/recall-messages';
import { repair } from './repair/repair';
import { replies } from './replies/replies';
import { sqlFilters } from './sql/sql-filters';
import { staticTopics } from './static-topics/static-topics';
import { timers } from './timer/timers';
import { traceTopic } from './trace-topic/trace-topic';
import { transactions } from './transaction/transactions';

/**
 * The standard capabilities of a broker, in addition to send and pull.
 *
 * A broker runs them in this order, however they are listed, because only this order is correct. Access control must
 * see a request before forwarding signs it with the cluster credentials, a quota counts only what this broker serves,
 * and a transactional message must be held back before its delay applies.
 * @example
 * const broker = new Broker(host, config, capabilities);
 */
export const capabilities: readonly Capability[] = [
  accessControl,
  forwarding,
  quotas,
  staticTopics,
  coldReads,
  operators,
  transactions,
  delayLevels,
  timers,
  recall,
  repair,
  replies,
  compaction,
  pop,
  priorities,
  liteTopics,
  sqlFilters,
  traceTopic,
];
