import { BROKER_KINDS } from './kinds/broker-kinds';
import { CONSUMER_KINDS } from './kinds/consumer-kinds';
import { CONTROLLER_KINDS } from './kinds/controller-kinds';
import { GAP_KINDS } from './kinds/gap-kinds';
import { MIGRATION_KINDS } from './kinds/migration-kinds';
import { RELEASE_KINDS } from './kinds/release-kinds';
import { REPLICA_KINDS } from './kinds/replica-kinds';
import { REPORT_KINDS } from './kinds/report-kinds';
import { RETENTION_KINDS } from './kinds/retention-kinds';
import { SIGNAL_KINDS } from './kinds/signal-kinds';
import { SPACE_KINDS } from './kinds/space-kinds';
import { SYMPTOM_KINDS } from './kinds/symptom-kinds';
import { TRAP_KINDS } from './kinds/trap-kinds';
import { USER_KINDS } from './kinds/user-kinds';

/**
 * Every kind of finding. `section` is an anchor in docs/operations/troubleshooting.md. In the texts, `{name}` stands
 * for a value, `{count|one|many}` for the word that agrees with one, and `{$name}` for one of `REMEDY_COMMANDS`. The
 * console has the Chinese texts.
 */
export const FINDING_KINDS = {
  ...CONTROLLER_KINDS,
  ...REPLICA_KINDS,
  ...BROKER_KINDS,
  ...SPACE_KINDS,
  ...RETENTION_KINDS,
  ...RELEASE_KINDS,
  ...MIGRATION_KINDS,
  ...CONSUMER_KINDS,
  ...USER_KINDS,
  ...SYMPTOM_KINDS,
  ...SIGNAL_KINDS,
  ...TRAP_KINDS,
  ...REPORT_KINDS,
  ...GAP_KINDS,
} as const;
