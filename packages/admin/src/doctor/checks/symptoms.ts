import { finding, type Check, type Finding } from '../finding';
import type { BrokerSnapshot } from '../snapshot';

/** Longer than the failures of a failover, which clients retry. */
export const FAILING_MS = 5000;
/** Several times as long as a client waits for a response. */
const WAIT_MS = 10_000;
/** A new master, or many messages that are due in the same second, can delay timers by some seconds. */
const TIMER_WAIT_MS = 30_000;

const numberOf = ({ status }: BrokerSnapshot, key: string): number => Number(status?.get(key) ?? 0);
const isMaster = ({ status }: BrokerSnapshot): boolean => status?.get('brokerActive') === 'true';

/** Reports sends that keep failing. Those at a slave count only without a master, which clients would otherwise use. */
export const failingSends: Check = ({ brokers }) => {
  const led = new Set(brokers.filter(isMaster).map(({ brokerName }) => brokerName));
  const failing = brokers.filter(
    (one) => numberOf(one, 'sendsFailingMs') >= FAILING_MS && (isMaster(one) || !led.has(one.brokerName)),
  );
  return Array.from(new Map(failing.map((one) => [one.brokerName, one])), ([name, broker]) =>
    finding('sends-failing', `sends to ${name}`, {
      name,
      address: broker.address,
      seconds: Math.round(numberOf(broker, 'sendsFailingMs') / 1000),
      count: numberOf(broker, 'sendsFailedCount'),
      code: broker.status?.get('sendsFailedCode') ?? '',
    }),
  );
};

/** Reports brokers that say themselves that they cannot take messages, even if no client has tried yet. */
export const rejections: Check = ({ brokers }) =>
  brokers.flatMap(({ address, brokerName: name, status }): Finding[] => {
    const failure = status?.get('storeFailure');
    const rejection = status?.get('sendRejection');
    if (failure) return [finding('store-failed', `store of ${address}`, { address, name, problem: failure })];
    if (!rejection) return [];
    // A master that is cut off leaves the routes on purpose, so advice about its registration would mislead.
    return [
      finding('sends-rejected', `rejection at ${address}`, { address, name, problem: rejection }, [
        `registration of ${name}`,
      ]),
    ];
  });

/** Reports work that has waited too long. */
export const overdueWork: Check = ({ brokers }) =>
  brokers.flatMap((broker) => {
    const { address, brokerName: name } = broker;
    // RocketMQ reports this key too. Only a master delivers timer messages.
    const timerMs = broker.brokerId === 0 ? numberOf(broker, 'timerReadBehind') * 1000 : 0;
    const waits = [
      ['sync-overdue', numberOf(broker, 'waitedMs_sync'), WAIT_MS],
      ['acknowledgement-overdue', numberOf(broker, 'waitedMs_acknowledgement'), WAIT_MS],
      ['dispatch-overdue', numberOf(broker, 'waitedMs_dispatch'), WAIT_MS],
      ['timers-overdue', Math.max(timerMs, numberOf(broker, 'waitedMs_delay')), TIMER_WAIT_MS],
    ] as const;
    return waits
      .filter(([, waitedMs, limitMs]) => waitedMs >= limitMs)
      .map(([kind, waitedMs]) =>
        finding(kind, `${kind} at ${address}`, { address, name, seconds: Math.round(waitedMs / 1000) }),
      );
  });

/** Reports long replays of the log, such as the one after the takeover of a large RocketMQ store. */
export const replays: Check = ({ brokers }) =>
  brokers.flatMap(({ address, status }) =>
    [...(status ?? [])].flatMap(([key, count]) => {
      const state = /^replayBacklog_(.+)/.exec(key)?.[1];
      if (state === undefined) return [];
      return [finding('state-replaying', `replay of ${state} at ${address}`, { address, state, count: Number(count) })];
    }),
  );

const CONNECTION_LIMITS = ['openFiles', 'maxConnections', 'maxConnectionsPerAddress'];

export const proxiesUp: Check = ({ proxies }) =>
  proxies.flatMap(({ address: proxy, problem, info }) => {
    if (problem === undefined) return [];
    const limit = CONNECTION_LIMITS.find((name) => (info?.limitReachedAgoMs?.[name] ?? Infinity) < WAIT_MS);
    const key = `proxy ${proxy}`;
    return limit === undefined
      ? finding('proxy-down', key, { proxy, problem })
      : finding('proxy-full', key, { proxy, limit });
  });
