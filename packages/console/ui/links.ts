import { navigate, useSearch } from 'wouter/use-browser-location';

type Values = Readonly<Record<string, string | number | undefined>>;

function withSearch(path: string, values: Values): string {
  const given = Object.entries(values).filter(([, value]) => value !== undefined && value !== '');
  const search = new URLSearchParams(given.map(([key, value]) => [key, String(value)])).toString();
  return search === '' ? path : `${path}?${search}`;
}

/** The router decodes paths with `decodeURI`, which would leave `%2B`. */
const segment = (name: string): string => encodeURIComponent(name).replaceAll('%2B', '+');

/** The URLs of the views that have parameters. */
export const links = {
  broker: (address: string) => withSearch('/topology/broker', { address }),
  failovers: (broker: string) => withSearch('/failovers', { broker }),
  topic: (name: string) => `/topics/${segment(name)}`,
  liteTopics: (parent: string, name?: string) => withSearch('/lite-topics', { parent, name }),
  group: (name: string) => `/groups/${segment(name)}`,
  deadLetters: (group: string) => `/dead-letters/${segment(group)}`,
  messages: (search: Values) => withSearch('/messages', search),
  messageById: (topic: string, id: string) => withSearch('/messages/view', { topic, id }),
  message: (at: { topic: string; brokerName: string; queueId: number }, offset: number, id?: string) =>
    withSearch('/messages/view', { topic: at.topic, broker: at.brokerName, queue: at.queueId, offset, id }),
};

/** The state of a view, kept in the query string. Changing it replaces the history entry. */
export function useUrlState(): [Readonly<Record<string, string | undefined>>, (changes: Values) => void] {
  const state = Object.fromEntries(new URLSearchParams(useSearch()));
  return [state, (changes) => navigate(withSearch(location.pathname, { ...state, ...changes }), { replace: true })];
}

/** @returns `value` if it is one of `allowed`, otherwise the first of those */
export const oneOf = <const T extends string>(allowed: readonly [T, ...T[]], value: string | undefined): T =>
  allowed.find((one) => one === value) ?? allowed[0];
