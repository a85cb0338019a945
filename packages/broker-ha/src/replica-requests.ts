import type { Clock } from '@batonmq/host';
import { Requests } from '@batonmq/protocol';
import { ResponseCode, type RemotingCommand, type Response } from '@batonmq/remoting';
import { assignmentOf, electionSettings } from './controller/requests';
import { acknowledgedEnd } from './replica-log';
import { epochCacheBody, runtimeInfoBody } from './reports';
import type { ReplicationParts } from './replication-parts';

/** Handles the requests of controllers, other replicas and tools. `ReplicationService` documents each of them. */
export class ReplicaRequests {
  constructor(
    private readonly clock: Clock,
    private readonly parts: ReplicationParts,
  ) {}

  handleRoleChanged(request: RemotingCommand): Response {
    const assignment = assignmentOf(request);
    if (assignment.epoch < 1 || assignment.set === undefined) {
      return { code: ResponseCode.SYSTEM_ERROR, remark: 'a role change needs masterEpoch and a SyncStateSet' };
    }
    if (assignment.masterId !== undefined) this.parts.roles.offer(assignment);
    return { code: ResponseCode.SUCCESS };
  }

  async transferMastership(request: RemotingCommand): Promise<Response> {
    const { masterEpoch, successorId } = Requests.TransferMastership.header.of(request);
    const { role, epoch } = this.parts.roles.own;
    if (role !== 'master' || epoch !== masterEpoch || this.parts.mastership === undefined) {
      return { code: ResponseCode.CONTROLLER_INVALID_MASTER, remark: `this broker is ${role} in epoch ${epoch}` };
    }
    const rejection = await this.parts.transfer.prepare(this.parts.mastership, successorId);
    return rejection === undefined
      ? { code: ResponseCode.SUCCESS }
      : { code: ResponseCode.SYSTEM_BUSY, remark: rejection };
  }

  exchangeHaInfo(request: RemotingCommand): Response | Promise<Response> {
    const { linkProof, masterBrokerId, provenBrokerId, commonOffset, callBackAt } =
      Requests.ExchangeBrokerHaInfo.header.of(request);
    if (callBackAt !== undefined) return this.parts.callBacks.callBack(callBackAt);
    if (linkProof !== undefined) {
      const { brokerId } = this.parts.session;
      const mine = provenBrokerId === brokerId;
      const linkProven = mine && this.parts.client.prove(masterBrokerId ?? -1, linkProof);
      return {
        code: ResponseCode.SUCCESS,
        header: Requests.ExchangeBrokerHaInfo.header.encode({ linkProven, provenBrokerId: brokerId }),
      };
    }
    if (this.parts.mastership === undefined) {
      return { code: ResponseCode.SUCCESS, header: Requests.ExchangeBrokerHaInfo.header.encode({ haTls: true }) };
    }
    const header = Requests.ExchangeBrokerHaInfo.header.encode({
      masterHaAddress: this.parts.options.haServerAddr,
      masterFlushOffset: this.parts.log.maxOffset(),
      masterAddress: this.parts.options.brokerAddr,
      sendsHeldLog: true,
      logStart: this.parts.log.minOffset(),
      historyId: this.parts.listener?.historyId?.(),
      commitLogFileSize: this.parts.log.fileSize,
      sharedSettings: this.parts.options.sharedSettings,
      commonChecksum: commonOffset === undefined ? undefined : this.parts.log.checksumBefore(commonOffset),
      haTls: true,
    });
    return { code: ResponseCode.SUCCESS, header };
  }

  epochCache(): Buffer {
    const { brokerClusterName: clusterName, brokerName } = this.parts.options;
    const { brokerId: brokerControllerId } = this.parts.session;
    const brokerId = this.parts.roles.own.role === 'master' ? 0 : brokerControllerId;
    const who = {
      clusterName,
      brokerName,
      brokerId,
      brokerControllerId,
      firstPresentOffset: this.firstPresentOffset(),
      electionSettings: electionSettings(this.parts.options),
    };
    return epochCacheBody(who, this.parts.epochs.entries, this.parts.log.maxOffset(), acknowledgedEnd(this.parts.log));
  }

  runtimeInfo(): Buffer {
    const master = this.parts.roles.own.role === 'master';
    const set = this.parts.mastership?.set;
    const nowMs = this.clock.monotonicMs();
    const links = this.parts.server.slaves.map((slave) => ({
      slave,
      inSync: set?.ids.includes(slave.slaveId) === true,
      behindMs: set?.behindMs(slave.slaveId, nowMs),
      slaveId: slave.slaveId < 0 ? undefined : slave.slaveId,
    }));
    return runtimeInfoBody(this.clock, {
      master,
      maxOffset: this.parts.log.maxOffset(),
      inSyncSlaves: master ? (set?.ids.length ?? 1) - 1 : 0,
      links: master ? links : [],
      haAddress: this.parts.client.masterHaAddress,
      link: this.parts.client.currentLink,
    });
  }

  /** A failing disk must not keep the epochs from being reported. */
  private firstPresentOffset(): number | undefined {
    try {
      return this.parts.log.firstPresentOffset?.();
    } catch {
      return this.parts.log.minOffset();
    }
  }
}
