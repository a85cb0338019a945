import type { Finding } from '@batonmq/admin';
import { FINDING_KINDS } from '@batonmq/admin/internals';

/**
 * Whether a finding can stand for an outage. A master without a successor is critical, and makes the finding about its
 * slave critical too, but it still serves.
 */
export const isAboutOutage = (finding: Finding): boolean =>
  finding.severity === 'critical' &&
  [finding, ...finding.symptoms].some(
    ({ kind }) => kind !== 'no-successor' && FINDING_KINDS[kind].severity === 'critical',
  );
