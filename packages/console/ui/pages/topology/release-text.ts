import type { Release } from '@batonmq/admin';
import { t } from '../../i18n';

/** A dash for a server that did not respond, or is RocketMQ's. */
export const releaseText = (release: Release | undefined): string =>
  release === undefined ? '–' : t('{version}, format {formatVersion}', { ...release });
