import type { MonitoringConfig } from '@batonmq/config';
import { errorFields, type Cancel, type Host, type Lifecycle } from '@batonmq/host';
import { Batches, type MetricSource } from './batches';
import { collector, logOf, type Destination } from './destinations';

/**
 * Periodically exports metrics through the OpenTelemetry SDK, to a collector or the log. Export failures are logged and
 * do not stop the timer.
 * @example
 * const exporter = new OtlpExport(host, { ...source, hasStarted: () => true }, config);
 * await exporter.start();
 */
export class OtlpExport implements Lifecycle {
  private readonly batches: Batches;
  private readonly destination: Destination;
  private cancel: Cancel = () => {};
  private isBusy = false;
  /** Consecutive failed exports. */
  private failed = 0;
  /** How the collector took the last complete export. */
  private outcome: 'accepted' | 'warned' | 'partly rejected' = 'accepted';

  /** @throws BatonError BAD_CONFIG if OTLP_GRPC is selected without `metricsGrpcExporterTarget` */
  constructor(
    private readonly host: Host,
    private readonly program: MetricSource & { hasStarted(): boolean },
    keys: MonitoringConfig,
  ) {
    this.batches = new Batches(host, program, keys.metricsInDelta);
    this.destination = keys.metricsExporterType === 'LOG' ? logOf(host, keys) : collector(keys);
  }

  /** Starts exporting every `periodMs`; the first export follows one period later. */
  async start(): Promise<void> {
    this.cancel = this.host.timers.every(this.destination.periodMs, () => void this.deliver());
  }

  /** Stops exporting and closes the destination. */
  async stop(): Promise<void> {
    this.cancel();
    await this.destination.close();
  }

  /** Never rejects: a failure is logged, and the next period retries. */
  private async deliver(): Promise<void> {
    if (this.isBusy || !this.program.hasStarted()) return;
    this.isBusy = true;
    try {
      let rejected = 0;
      let reason = '';
      await this.batches.deliver(async (metrics) => {
        const partial = await this.destination.send(metrics);
        rejected += partial?.rejectedDataPoints ?? 0;
        reason ||= partial?.errorMessage ?? '';
      });
      this.reportOutcome(rejected, reason);
      if (this.failed > 0) this.host.log.info({ failed: this.failed }, 'metrics export recovered');
      this.failed = 0;
    } catch (error) {
      // Log only the first failure: a collector may be down for days.
      if (this.failed++ === 0) this.host.log.warn({ ...errorFields(error) }, 'metrics export failed; retrying');
    } finally {
      this.isBusy = false;
    }
  }

  /** Logs only a change, because the same series are rejected every time. OTLP forbids sending them again. */
  private reportOutcome(rejected: number, reason: string): void {
    const { log } = this.host;
    const outcome = rejected > 0 ? 'partly rejected' : reason === '' ? 'accepted' : 'warned';
    if (outcome === this.outcome) return;
    this.outcome = outcome;
    if (outcome === 'partly rejected') log.warn({ rejected, reason }, 'the collector rejected some of the metrics');
    else if (outcome === 'warned') log.warn({ reason }, 'the collector accepted the metrics with a warning');
    else log.info({}, 'the collector accepts all metrics again');
  }
}
