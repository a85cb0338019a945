import { brokerConfig, part, remotingServerConfig, schema } from '@batonmq/config';
import {
  Requests,
  pullRequests,
  sendRequests,
  ForwardingHeader,
  isReplicatedChange,
  variantOf,
} from '@batonmq/protocol';
import {
  RequestCode,
  ResponseCode,
  type RemotingCommand,
  type RequestInterceptor,
  type Response,
} from '@batonmq/remoting';
import { ACCESS_KEY, PROTOCOL_LANGUAGE, accessKeyOf, commandOf, withFields } from '@batonmq/remoting/internals';
import { standardCapability } from '../../capability';
import type { BrokerCore } from '../../core/core';
import { Forwarder, type Origin } from './forwarder';
import { hopRule } from './hop-rule';
import { Drain } from './drain';
import { RoleWatch } from './role-watch';

const keys = schema('forwarding', {
  ...part(brokerConfig, 'forwarding', ['forwardTimeout']).keys,
  ...part(remotingServerConfig, 'forwarding', ['shutdownWaitTimeSeconds']).keys,
});

/** Margin on top of `shutdownWaitTimeSeconds` for a late route refresh. */
const LATE_MS = 5000;

/** How long to hold a request for an epoch that this broker has not yet entered. A role change takes a few ms. */
const HOLD_MS = 200;

const ACKS: readonly number[] = [RequestCode.ACK_MESSAGE, RequestCode.BATCH_ACK_MESSAGE];

const COMMIT_FLAG = 1;

const notMaster: Response = {
  code: ResponseCode.SERVICE_NOT_AVAILABLE,
  remark: 'service not available now: this broker is not master',
  header: ForwardingHeader.encode({ notMaster: true }),
};

type Core = Pick<
  BrokerCore,
  | 'host'
  | 'config'
  | 'role'
  | 'rejoinHold'
  | 'slaveCommits'
  | 'clients'
  | 'remoting'
  | 'group'
  | 'registration'
  | 'requests'
  | 'catalog'
  | 'tenants'
>;

/**
 * Keeps stale routes working (known loss `clients-wait-30s`). Clients refresh their routes every 30 s and use the
 * previous master until then. A broker that is not master forwards master-only requests, and holds them during an
 * election.
 */
export const forwarding = standardCapability(keys, (core: Core, settings) => {
  const { host, remoting, role, requests, clients, group, rejoinHold } = core;
  const serves = (): boolean => group.canAccept() !== 'not-master';
  const watch = new RoleWatch(role, serves, () => group.cutOffReason?.());
  const forwarder = new Forwarder(host, remoting, watch, {
    brokerName: core.config.brokerName,
    catalog: core.catalog,
    userOf: (request) => core.tenants.userOf(request),
    get forwardTimeout() {
      return settings.forwardTimeout;
    },
  });
  const drain = new Drain(host, () => forwarder.openCount);

  requests.intercept((request, peer) => {
    // BatonMQ's own clients refresh their route when a send fails.
    if (variantOf(sendRequests, request.code) && request.language !== PROTOCOL_LANGUAGE) drain.trackProducer(peer);
    return decide(request, peer);
  });

  /** @param limitMs monotonic time until which it may be held */
  function decide(request: RemotingCommand, client: Origin, limitMs?: number): ReturnType<RequestInterceptor> {
    const { code } = request;
    const { isMaster, epoch } = role;
    const type = core.catalog.get(code);
    const arrival = {
      needsMaster: type?.servedBy === 'master' && !(type.classicSlaveFallback && hasNoMasterToAsk()),
      hop: ForwardingHeader.field(request, 'hop'),
    };

    const acceptance = isMaster ? group.canAccept() : 'not-master';
    switch (hopRule.decide(arrival, { isMaster, epoch, serves: acceptance !== 'not-master' })) {
      case 'wait':
        return hold(request, client, limitMs ?? host.clock.monotonicMs() + HOLD_MS);
      case 'reject':
        return notMaster;
      case 'forward':
        if (!isMaster) drain.recordActivity();
        return forwarder.forward(request, client);
      case 'serve':
        if (acceptance === 'not-enough-in-sync') rejoinHold.engage();
        if (rejoinHold.released !== undefined && isWrite(code)) {
          return forwarder
            .hold(request, () => rejoinHold.released)
            .then((wasHeld) => (wasHeld ? decide(request, client) : undefined));
        }
        if (!isMaster && variantOf(pullRequests, code)) forwardCommit(request, client);
        return undefined;
    }
  }

  /**
   * Consumers need offsets and their group's members to read, also from a classic slave or a master that is cut off.
   */
  function hasNoMasterToAsk(): boolean {
    return core.slaveCommits.isWithoutMaster || group.cutOffReason?.() !== undefined;
  }

  /** The sender learned of the election first. Waiting for the role change saves it a retry. */
  async function hold(request: RemotingCommand, client: Origin, limitMs: number): Promise<Response | undefined> {
    const leftMs = limitMs - host.clock.monotonicMs();
    const wasHeld = leftMs > 0 && (await forwarder.hold(request, () => forwarder.waitForChange(leftMs)));
    return wasHeld ? decide(request, client, limitMs) : notMaster;
  }

  /** Whether too few replicas would make it fail. A request that a retry can duplicate appends to the log. */
  function isWrite(code: number): boolean {
    const type = core.catalog.get(code);
    if (isReplicatedChange(type) && group.hasEligibleReplicas?.() === true) return true;
    const { servedBy, retry } = type ?? {};
    return servedBy === 'master' && (retry === 'deduplicate' || retry === 'at-least-once' || ACKS.includes(code));
  }

  /** A slave serves the pull itself and forwards the offset commit in it to the master. */
  function forwardCommit(request: RemotingCommand, client: Origin): void {
    const pull = Requests.PullMessage.header.of(request);
    if ((pull.sysFlag & COMMIT_FLAG) === 0 || core.slaveCommits.isWithoutMaster) return;
    const commit = commandOf(Requests.UpdateConsumerOffset.request(pull));
    // It counts against the shares of the pull's user, here and at the master.
    void forwarder.forward(withFields(commit, { [ACCESS_KEY]: accessKeyOf(request) }), {
      remote: '',
      closed: false,
      user: client.user,
    });
  }

  let wasMaster = false;
  return {
    lead: () => {
      wasMaster = true;
      watch.changed();
    },
    follow: () => {
      if (wasMaster) drain.demoted();
      wasMaster = false;
      if (!clients.isEmpty) drain.recordActivity();
      watch.changed();
    },
    leave: () => {
      // Update the routes immediately: clients do not retry ordered sends.
      core.registration.registerNow();
      return drain.untilIdle(role.masterAddress === '' ? 0 : settings.shutdownWaitTimeSeconds * 1000 + LATE_MS);
    },
  };
});
