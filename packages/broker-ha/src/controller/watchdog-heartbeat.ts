import type { Cancel, Host } from '@batonmq/host';
import type { Watchdog } from '@batonmq/host/internals';
import { Requests } from '@batonmq/protocol';
import { ResponseCode, type OutgoingRequest, type RemotingClient } from '@batonmq/remoting';
import type { HaOptions } from '../options';

export type WatchdogRemoting = Pick<RemotingClient, 'invoke' | 'frameOf'>;

/** Several beats fit into the controller's `hungMasterTimeoutMills`. */
const BEAT_MS = 200;
/** How often controllers are probed for support of watchdog heartbeats. */
const PROBE_INTERVAL_MS = 5000;
const REQUEST_TIMEOUT_MS = 3000;

/**
 * Sends watchdog heartbeats to BatonMQ controllers from a separate thread. Regular heartbeats are delayed under load,
 * so they cannot distinguish a busy master from a hung one (`hung-master`).
 */
export class WatchdogHeartbeat {
  private watchdog: Watchdog | undefined;
  private cancel: Cancel = () => {};
  private readonly supportingControllers = new Set<string>();

  constructor(
    private readonly host: Pick<Host, 'timers' | 'watchdog'>,
    private readonly options: Pick<HaOptions, 'brokerClusterName' | 'brokerName' | 'watchdogProbeFile'>,
    private readonly remoting: WatchdogRemoting,
    private readonly controllers: () => readonly string[],
  ) {}

  start(brokerId: number): void {
    const { watchdogProbeFile: probeFile, brokerClusterName: clusterName, brokerName } = this.options;
    if (probeFile === undefined || this.host.watchdog === undefined) return;
    this.watchdog = this.host.watchdog({ periodMs: BEAT_MS, probeFile });
    const request = Requests.BrokerWatchdogHeartbeat.request({ clusterName, brokerName, brokerId });
    const probeAll = (): void => {
      const controllers = this.controllers();
      for (const address of this.supportingControllers) {
        if (!controllers.includes(address)) this.supportingControllers.delete(address);
      }
      for (const address of controllers) void this.probe(address, request);
    };
    probeAll();
    this.cancel = this.host.timers.every(PROBE_INTERVAL_MS, probeAll);
  }

  stop(): void {
    this.cancel();
    this.watchdog?.stop();
    this.watchdog = undefined;
  }

  /** Java controllers do not support the request and would log an error for every beat. */
  private async probe(address: string, request: OutgoingRequest) {
    const response = await this.remoting.invoke(address, request, REQUEST_TIMEOUT_MS).catch(() => undefined);
    if (response === undefined) return;
    if (response.code === ResponseCode.SUCCESS) this.supportingControllers.add(address);
    else this.supportingControllers.delete(address);
    // Rebuilt each time, because credentials and certificates may have changed.
    this.watchdog?.setHeartbeat(this.remoting.frameOf(request), [...this.supportingControllers]);
  }
}
