import { formatList } from '../../format';
import { t } from '../../i18n';

/** A single id without the noun would read as a count. */
export function replicaIds(ids: readonly number[]): string {
  if (ids.length === 0) return formatList(ids);
  return t(ids.length === 1 ? 'replica {ids}' : 'replicas {ids}', { ids: formatList(ids) });
}
