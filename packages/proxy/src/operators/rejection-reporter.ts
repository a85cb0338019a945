import { textOf, type Cancel, type Host } from '@batonmq/host';
import { Requests } from '@batonmq/protocol';
import { mapInWindows } from '../batches';
import type { Brokers } from '../cluster/brokers';

/** Brokers keep a report for 15 s. */
const REPORT_MS = 5000;
const CALL_MS = 3000;

interface ReporterDeps {
  readonly host: Pick<Host, 'timers' | 'log' | 'diagnostics'>;
  readonly brokers: Pick<Brokers, 'refresh' | 'cachedReplicas' | 'invokeAt'>;
}

/**
 * Tells the brokers which requests this proxy keeps rejecting. A proxy registers nowhere, so `mqadmin doctor` would
 * otherwise see them only if the operator lists it. Nothing is sent while there are none.
 */
export class RejectionReporter {
  private cancel: Cancel = () => {};
  private isReporting = false;
  /** The last report had entries, which an empty one withdraws. */
  private hasReported = false;

  constructor(private readonly deps: ReporterDeps) {}

  start(): void {
    this.cancel = this.deps.host.timers.every(REPORT_MS, () => void this.report());
  }

  stop(): void {
    this.cancel();
  }

  private async report(): Promise<void> {
    const { host, brokers } = this.deps;
    const rejections = host.diagnostics.rejections.recurring();
    if (this.isReporting || (rejections.length === 0 && !this.hasReported)) return;
    this.isReporting = true;
    this.hasReported = rejections.length > 0;

    // Without a name server, the cached addresses will do.
    await brokers.refresh().catch(() => {});
    const request = Requests.ReportSubscriptions.request({}, { groups: [], rejections });
    // The response does not matter: a Java broker does not know the request, and the next report follows anyway.
    await mapInWindows({}, [...brokers.cachedReplicas.values()].flat(), (address) =>
      brokers.invokeAt(address, request, CALL_MS).catch((error: unknown) => {
        host.log.debug({ address, error: textOf(error) }, 'failed to report rejections');
      }),
    );
    this.isReporting = false;
  }
}
