import type { ControllerPeers, Peer } from '@batonmq/config';
import type { Host } from '@batonmq/host';
import { expiringCertificateMs } from '@batonmq/host/internals';
import { Requests, OWN_RELEASE, diagnosticsField } from '@batonmq/protocol';
import { ResponseCode } from '@batonmq/remoting';
import type { Consensus } from '../consensus';
import type { Outcome } from '../core/decision';
import { syncStateData } from '../core/queries';
import type { ControllerStateMachine } from '../core/state-machine';
import type { BrokerLiveness } from './broker-liveness';
import type { ControllerConfiguration } from './controller-configuration';
import type { CommandExecutor } from './command-executor';
import type { RequestTable } from './request-table';
import type { StateReport } from './state-report';
import type { UnlistedBrokers } from './unlisted-brokers';

/** Handles admin requests; brokers also use 1005 (controller.md 3.6, 3.7, 3.11). */
export class AdminRequests {
  constructor(
    private readonly machine: ControllerStateMachine,
    private readonly liveness: BrokerLiveness,
    private readonly executor: CommandExecutor,
    private readonly consensus: Consensus,
    private readonly controllers: ControllerPeers,
    private readonly configuration: ControllerConfiguration,
    private readonly unlisted: UnlistedBrokers,
    private readonly stateReport: StateReport,
    private readonly host: Pick<Host, 'clock' | 'network' | 'diagnostics'>,
    private readonly canSign: boolean,
  ) {}

  register(table: RequestTable): void {
    table.add(Requests.ControllerGetMetadataInfo, ({ header }) =>
      this.metadata(header.digestIndex, header.withDiagnostics),
    );
    table.add(Requests.ControllerGetSyncStateData, ({ header, body }) =>
      this.syncStateData(header.allGroups ? 'all' : body, header.withInternalAddresses),
    );
    table.add(Requests.UpdateControllerConfig, ({ request }) => this.configuration.update(request.body));
    table.add(Requests.GetControllerConfig, () => ({
      code: ResponseCode.SUCCESS,
      body: Buffer.from(this.configuration.text(), 'utf8'),
    }));
  }

  /** Served from local state on every node; brokers use it to find the leader. */
  private metadata(digestIndex: number | undefined, withDiagnostics = false): Outcome {
    const { leaderId, role, term, lastIndex, historyId, problem } = this.consensus.status();
    const { group, selfId } = this.controllers;
    const peers: readonly (Pick<Peer, 'id' | 'address'> & { learner?: boolean })[] =
      this.consensus.members?.() ?? this.controllers.peers;
    const learners = peers.filter(({ learner }) => learner === true).map(({ id }) => id);

    const header = Requests.ControllerGetMetadataInfo.response.header.encode({
      ...OWN_RELEASE,
      ...(withDiagnostics && diagnosticsField(this.host.diagnostics.report())),
      group,
      controllerLeaderId: leaderId,
      controllerLeaderAddress: peers.find(({ id }) => id === leaderId)?.address,
      isLeader: role === 'leader',
      peers: peers.map(({ id, address }) => `${id}:${address};`).join(''),
      ...this.stateReport.fields(digestIndex),
      selfId,
      lastIndex,
      term,
      historyId,
      certificateExpiresMs: expiringCertificateMs(this.host),
      learners: learners.length === 0 ? undefined : learners.join(';'),
      consensus: this.consensus.externalStore,
      consensusProblem: problem,
      lacksCredentials: this.canSign ? undefined : true,
    });
    return { code: ResponseCode.SUCCESS, header };
  }

  private syncStateData(names: readonly string[] | 'all', withInternalAddresses?: boolean): Outcome | Promise<Outcome> {
    if (this.executor.isLeader && names !== 'all' && names.length === 0) {
      return { code: ResponseCode.SYSTEM_ERROR, remark: 'not set any response code' };
    }
    return this.executor.read(() =>
      syncStateData(
        this.machine.groups,
        names,
        (brokerName) => this.liveness.view(brokerName),
        withInternalAddresses,
        names === 'all' ? this.unlisted.list() : undefined,
        names === 'all' ? this.unlisted.foreignStores() : undefined,
      ),
    );
  }
}
