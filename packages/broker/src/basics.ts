import { isLmqTopic } from '@batonmq/broker-store/internals';
import { storePaths } from '@batonmq/config';
import { declareLimit, type Cancel } from '@batonmq/host';
import { Requests, pullRequests, sendRequests } from '@batonmq/protocol';
import { RequestCode, ResponseCode } from '@batonmq/remoting';
import { Backpressure } from '@batonmq/remoting/internals';
import type { LifecycleHooks } from './capability';
import { transferQueueEnds } from './core/admission/queue-end-transfer';
import type { BrokerCore } from './core/core';
import { ReplicatedLocks } from './core/locks/replicated-locks';
import { brokerMetrics } from './core/metrics/broker-metrics';
import { DiskSpace } from './core/space/disk-space';
import { routeConfigRequests } from './handlers/admin/config-requests';
import { routeDamageRequests } from './handlers/admin/damage-requests';
import { routeDeliveryFacts } from './handlers/admin/delivery-facts';
import { routeGiveUpRequests } from './handlers/admin/give-up-requests';
import { routeMissingFilesRequest } from './handlers/admin/missing-files-request';
import { routeOwedMessagesRequest } from './handlers/admin/owed-messages-request';
import { routePermissionRequests } from './handlers/admin/permission-requests';
import { routeQueryRequests } from './handlers/admin/query-requests';
import { routeRateRequests } from './handlers/admin/rate-requests';
import { routeReplicationRequests } from './handlers/admin/replication-requests';
import { routeRuntimeInfo } from './handlers/admin/runtime-info';
import { routeRetentionRequests } from './handlers/admin/retention-requests';
import { routeStatsRequests } from './handlers/admin/stats-requests';
import { routeClientRequests } from './handlers/client-requests';
import { routeDeadLetterRequests } from './handlers/dead-letters/dead-letter-requests';
import { routeGroupRequests } from './handlers/group-requests';
import { routeOffsetRequests } from './handlers/offset-requests';
import { PullProcessor } from './handlers/pull/pull-processor';
import { routeQueueEndRequests } from './handlers/queue-end-requests';
import { SendBack } from './handlers/send/send-back';
import { lmqRejectionOf } from './handlers/send/validate-lmq-names';
import { SendProcessor } from './handlers/send/send-processor';
import { routeTopicRequests } from './handlers/topic-requests';

const CHECK_OFFSETS_MS = 1000;
/** The interval while unchecked offsets remain. */
const CHECK_MORE_MS = 10;
const SAVE_MEMBERS_MS = 1000;
const DRAIN_QUEUES_MS = 5000;
/** About a tenth of a second of dispatch. */
const MAX_UNDISPATCHED_BYTES = 16 << 20;
/** Sends wait while more than this is confirmed but not yet readable. Waiting for a replica does not count. */
const MAX_DISPATCH_BACKLOG_BYTES = 8 << 20;
/** Each replica may have to search all its tables for one change. */
const MAX_UNCONFIRMED_CHANGES = 64;

/** A built-in feature: built like a capability, but always present. */
interface Basic {
  build(core: BrokerCore): LifecycleHooks;
}

/**
 * Slows down clients that write faster than this broker can apply their writes. Every consumer would wait behind the
 * backlog.
 */
const backpressure: Basic = {
  build({ host, requests, catalog, store, role, metadataLog }) {
    const sends = new Backpressure(host, requests, {
      limit: declareLimit('dispatchBacklog'),
      appliesTo: ({ code }) => catalog.get(code)?.kind === 'send',
      isOverloaded: () =>
        store.isDispatchBehind() &&
        role.isMaster &&
        store.log.confirmOffset() - store.dispatchedOffset() > MAX_DISPATCH_BACKLOG_BYTES,
    });
    const changes = new Backpressure(host, requests, {
      limit: declareLimit('unconfirmedChanges'),
      appliesTo: ({ code }) => catalog.get(code)?.kind === 'change',
      isOverloaded: () => metadataLog.unconfirmedCommits >= MAX_UNCONFIRMED_CHANGES,
      // A late deletion could hit a topic that its operator has created again.
      dropsAbandoned: true,
    });
    requests.intercept(sends.intercept);
    requests.intercept(changes.intercept);
    return {};
  },
};

const sending: Basic = {
  build(core) {
    const { handle } = new SendProcessor(core);
    if (core.config.enableLmq && core.config.enableMultiDispatch) core.putHooks.addValidator(lmqRejectionOf);
    for (const type of sendRequests) core.requests.handle(type, handle);
    core.requests.handle(Requests.ConsumerSendMsgBack, new SendBack(core).handle);
    return {};
  },
};

const pulling: Basic = {
  build(core) {
    const { handle, suspended } = new PullProcessor(core);
    for (const type of pullRequests) core.requests.handle(type, handle);
    return { start: () => suspended.start(), follow: () => suspended.wakeAll(), stop: () => suspended.stop() };
  },
};

const tables: Basic = {
  build(core) {
    const { host, requests, topics, offsets, store, metadata, metadataSync, checkpointer } = core;
    routeTopicRequests(requests, core);
    routeGroupRequests(requests, core);
    routeOffsetRequests(requests, core);

    topics.onDeleted((topic, logEnd) => {
      store.forgetTopic(topic, logEnd);
      core.traffic.forget(topic);
    });
    core.groups.onDeleted((group) => core.traffic.forgetGroup(group));
    offsets.onRemoved((topic, group) => core.traffic.given.get(topic, group)?.next?.clear());

    core.admission.require("a release that reads the master's format", () => !metadataSync.followsUnknownFormat);
    core.admission.require('consumer offsets', () => metadataSync.hasProgress);
    checkpointer.add(() => metadata.flush());
    checkpointer.add(() => offsets.saveIfChanged());

    // A Java master that deletes a topic and creates it again only stops reporting the old offsets.
    store.onArrival((topic, queueId, maxOffset) => {
      if (maxOffset === 1 && metadataSync.followsJava && !isLmqTopic(topic)) offsets.restartQueue(topic, queueId);
    });

    let cancel: Cancel = () => {};
    const check = (): void => {
      const more = offsets.checkSome((topic, queueId) => store.maxOffsetInQueue(topic, queueId));
      cancel = host.timers.after(more ? CHECK_MORE_MS : CHECK_OFFSETS_MS, check);
    };
    return { start: check, stop: () => cancel() };
  },
};

const readers: Basic = {
  build: ({ members, queueDraining }) => ({
    lead(_epoch, scope) {
      scope.timers.every(SAVE_MEMBERS_MS, () => members.save());
      scope.timers.every(DRAIN_QUEUES_MS, () => void queueDraining.run());
    },
    follow: () => members.disconnectAll(),
  }),
};

const admission: Basic = {
  build(core) {
    const { log } = core.store;
    routeQueueEndRequests(core);
    core.admission.addReader('dispatch', () => log.confirmOffset() - log.dispatchedOffset() > MAX_UNDISPATCHED_BYTES);
    core.admission.addTransfer('queue end offsets', (master) => transferQueueEnds(core, master));
    core.runtimeInfo.add(() => ({
      replicaMissingState: core.role.isMaster ? '' : core.admission.missing().join(', '),
    }));
    return {};
  },
};

const clients: Basic = {
  build(core) {
    const locks = new ReplicatedLocks(core);
    routeClientRequests(core.requests, core, locks);
    return locks;
  },
};

const operators: Basic = {
  build(core) {
    const { requests, config } = core;
    core.metrics.add(...brokerMetrics(core));
    routeQueryRequests(requests, core);
    routeDamageRequests(requests, core);
    routeMissingFilesRequest(core);
    routeOwedMessagesRequest(core);
    routeGiveUpRequests(core);
    routeRetentionRequests(core);
    routePermissionRequests(core);
    routeDeadLetterRequests(core);
    routeStatsRequests(requests, core);
    routeRateRequests(core);
    routeConfigRequests(core);
    routeReplicationRequests(core);
    const rates = routeRuntimeInfo(core, storePaths(config));
    // Java slaves request this from every master, even one without the pop capability.
    requests.handleFallback(RequestCode.GET_ALL_MESSAGE_REQUEST_MODE, () => ({
      code: ResponseCode.SUCCESS,
      body: Buffer.from('{"messageRequestModeMap":{}}'),
    }));
    return { start: () => rates.start(), stop: () => rates.stop() };
  },
};

export const basics: readonly Basic[] = [
  backpressure,
  sending,
  pulling,
  tables,
  readers,
  admission,
  clients,
  operators,
  { build: routeDeliveryFacts },
  { build: (core) => new DiskSpace(core) },
];
