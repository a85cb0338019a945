import type { Cancel, Host, Lifecycle } from '@batonmq/host';
import type { Metric } from './metric';

const CHECK_MS = 3600_000;

type Expiries = () => readonly { readonly file: string; readonly kind: string; readonly expiresMs: number }[];

/** Exports how long certificates remain valid. */
export class CertificateExpiry implements Lifecycle {
  readonly metric: Metric;
  private cancel: Cancel = () => {};

  /** @param expiries also logs the warnings, so it is called every hour even if nothing reads the metric */
  constructor(
    private readonly host: Pick<Host, 'clock' | 'timers'>,
    private readonly expiries: Expiries,
    name: 'batonmq_tls_expiry' | 'batonmq_proxy_tls_expiry' = 'batonmq_tls_expiry',
  ) {
    this.metric = {
      name,
      kind: 'gauge',
      unit: 'seconds',
      help: 'time until the first certificate in a file expires',
      read: () =>
        expiries().map(({ file, kind, expiresMs }) => ({
          labels: { file, kind },
          value: Math.round((expiresMs - host.clock.wallMs()) / 1000),
        })),
    };
  }

  async start(): Promise<void> {
    this.cancel = this.host.timers.every(CHECK_MS, () => void this.expiries());
  }

  async stop(): Promise<void> {
    this.cancel();
  }
}
