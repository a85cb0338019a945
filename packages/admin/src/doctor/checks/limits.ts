import { finding, type Check } from '../finding';

const PREFIX = 'limitReachedAgoMs_';
const RECENT_MS = 5 * 60_000;

const recent = (reached: readonly (readonly [limit: string, agoMs: number])[]) =>
  reached
    .filter(([, agoMs]) => agoMs < RECENT_MS)
    .map(([limit, agoMs]) => ({ limit, seconds: Math.round(agoMs / 1000) }));

/** The limits of docs/operations/quotas.md that a broker has reached recently. RocketMQ's brokers report none. */
export const reachedLimits: Check = ({ brokers }) =>
  brokers.flatMap(({ address, status = new Map<string, string>() }) =>
    recent(
      [...status]
        .filter(([key]) => key.startsWith(PREFIX))
        .map(([key, agoMs]) => [key.slice(PREFIX.length), Number(agoMs)]),
    ).map((one) => finding('limit-reached', `${one.limit} at ${address}`, { address, ...one })),
  );

/** The same for the listed proxies. */
export const reachedProxyLimits: Check = ({ proxies }) =>
  proxies.flatMap(({ address: proxy, info }) =>
    recent(Object.entries(info?.limitReachedAgoMs ?? {})).map((one) =>
      finding('proxy-limit-reached', `${one.limit} at ${proxy}`, { proxy, ...one }),
    ),
  );
