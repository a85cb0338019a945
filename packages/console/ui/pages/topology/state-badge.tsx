import type { NodeState } from '@batonmq/admin/internals';
import { Badge } from '../../components/page';
import { t } from '../../i18n';

const STATES = { up: ['good', 'Up'], hung: ['warning', 'Not responding'], down: ['bad', 'Down'] } as const;

export function StateBadge({ state }: { state: NodeState }) {
  const [tone, label] = STATES[state];
  return (
    <Badge tone={tone}>
      <i className="dot" />
      {t(label)}
    </Badge>
  );
}
