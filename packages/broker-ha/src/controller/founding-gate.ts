import type { Host } from '@batonmq/host';
import { ResponseCode } from '@batonmq/remoting';
import type { HaOptions } from '../options';
import { OncePerMinute } from '../replication/once-per-minute';
import type { ControllerClient } from './controller-client';
import { assignmentOf, replicaInfoRequest, waitingRequest } from './requests';

/** Keeps a broker without an identity from becoming the first master of its group while its owner objects. */
export class FoundingGate {
  private readonly logLimiter: OncePerMinute;

  constructor(
    private readonly host: Pick<Host, 'clock' | 'log'>,
    private readonly options: HaOptions,
    private readonly controller: Pick<ControllerClient, 'call'>,
  ) {
    this.logLimiter = new OncePerMinute(host.clock);
  }

  /**
   * Whether the broker must wait. If so, it logs the reason, and reports it to the controller for `mqadmin doctor`.
   * @param reason see `RoleListener.objectionToFounding`
   * @throws HaError HA_CONTROLLER; try again
   */
  async mustWait(reason: string | undefined): Promise<boolean> {
    if (reason === undefined || (await this.hasHadMaster())) return false;
    if (this.logLimiter.due(reason)) this.host.log.warn({ reason }, 'waiting for another broker to found the group');
    await this.controller.call(waitingRequest(this.options, reason, this.host.clock.wallMs()));
    return true;
  }

  /** That the controller knows the group is not enough: until its first election, any broker with an id can win. */
  private async hasHadMaster(): Promise<boolean> {
    const response = await this.controller.call(replicaInfoRequest(this.options));
    return response.code === ResponseCode.SUCCESS && assignmentOf(response).epoch > 0;
  }
}
