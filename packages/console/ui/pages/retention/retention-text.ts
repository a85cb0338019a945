import type { Retention } from '@batonmq/admin';
import { formatNumber } from '../../format';
import { t } from '../../i18n';

/** @param usualHours what a broker without `fileReservedTime` keeps */
export function brokerRetentionText({ brokerHours }: Retention, usualHours: number): string {
  const hours = formatNumber(brokerHours ?? usualHours);
  return brokerHours === undefined ? t('{hours} h, longer if unread', { hours }) : t('{hours} h', { hours });
}

export function topicRetentionText({ keepsFiles }: Retention, reserveHours: number | undefined): string {
  if (reserveHours === undefined) return t('As the broker');
  const hours = formatNumber(reserveHours);
  return keepsFiles ? t('{hours} h', { hours }) : t('As the broker ({hours} h has no effect)', { hours });
}

export const keepingText = ({ keepsFiles, hasTieredStorage }: Retention): string =>
  t(keepsFiles ? 'Turned on' : hasTieredStorage ? 'Not with tiered storage' : 'Turned off');
