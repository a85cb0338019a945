import type { Host } from './host';

/** A certificate is reported this long before it expires. */
export const EXPIRY_WARNING_MS = 14 * 86_400_000;

/** When the first of the host's certificates expires, in epoch ms; undefined unless that is soon or has happened. */
export function expiringCertificateMs({ clock, network }: Pick<Host, 'clock' | 'network'>): number | undefined {
  const firstMs = Math.min(...(network.certificateExpiries?.() ?? []));
  return firstMs - clock.wallMs() <= EXPIRY_WARNING_MS ? firstMs : undefined;
}
