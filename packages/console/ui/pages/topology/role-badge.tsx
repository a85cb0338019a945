import type { ReplicaRole } from '@batonmq/admin/internals';
import { Badge } from '../../components/page';
import { t } from '../../i18n';

const ROLES = {
  master: ['accent', 'Master'],
  slave: ['neutral', 'Slave'],
  unknown: ['neutral', 'Role unknown'],
} as const;

export function RoleBadge({ role }: { role: ReplicaRole }) {
  const [tone, label] = ROLES[role];
  return <Badge tone={tone}>{t(label)}</Badge>;
}
