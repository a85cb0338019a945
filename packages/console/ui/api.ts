import { QueryClient, keepPreviousData, useQuery, type UseQueryResult } from '@tanstack/react-query';
import type { ActionName, Failure, InputOf, OutputOf, QueryName, SessionInfo } from '../src/api/index';

export type { InputOf, OutputOf };

/** An error response, or `OFFLINE` if there was no response. */
export class ApiError extends Error {
  constructor(
    readonly code: Failure['code'] | 'OFFLINE',
    message: string,
    readonly refusal?: Failure['refusal'],
  ) {
    super(message);
  }
}

const SESSION_KEY = ['session'];
const EVERY_MS = 3000;
/** Brokers log each denial. */
const DENIED_EVERY_MS = 60_000;
/** A poll that a broken connection has swallowed must not keep the next one from starting. */
const POLL_TIMEOUT_MS = 120_000;
// The console may be on this machine, so the browser's idea of being offline does not count.
export const queryClient = new QueryClient({
  defaultOptions: {
    queries: { retry: false, gcTime: 60_000, networkMode: 'always' },
    mutations: { networkMode: 'always' },
  },
});

async function request<T>(url: string, init?: RequestInit): Promise<T> {
  const [response, body] = await fetch(url, init)
    .then(async (one): Promise<[Response, unknown]> => [one, await one.json()])
    .catch((error: Error) => Promise.reject(new ApiError('OFFLINE', error.message)));
  if (response.ok) return body as T;
  const { code, message, refusal } = body as Failure;
  if (code === 'LOGIN_REQUIRED') setSession(await request('/api/session'));
  throw new ApiError(code, message, refusal);
}

const post = <T>(name: string, body: unknown): Promise<T> =>
  request(`/api/${name}`, {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify(body),
  });

export const urlOf = (name: string, input: unknown): string =>
  `/api/${name}?input=${encodeURIComponent(JSON.stringify(input))}`;

export const read = <Name extends QueryName>(
  name: Name,
  input: InputOf<Name>,
  signal?: AbortSignal,
): Promise<OutputOf<Name>> => request(urlOf(name, input), { signal: signal ?? null });

export const act = <Name extends ActionName>(name: Name, input: InputOf<Name>): Promise<OutputOf<Name>> =>
  post(name, input);

interface QueryOptions {
  /** Default 3,000; false reads it once. */
  readonly everyMs?: number | false;
  readonly enabled?: boolean;
  /** Keeps showing the last result while the input changes, as when paging. */
  readonly keep?: boolean;
}

/** Reads a query, and again at an interval while the tab is visible. */
export function useApi<Name extends QueryName>(
  name: Name,
  input: InputOf<Name>,
  { everyMs = EVERY_MS, enabled = true, keep = false }: QueryOptions = {},
): UseQueryResult<OutputOf<Name>> {
  return useQuery<OutputOf<Name>>({
    queryKey: ['api', name, input],
    queryFn: () => read(name, input, everyMs === false ? undefined : AbortSignal.timeout(POLL_TIMEOUT_MS)),
    refetchInterval: ({ state: { error } }) =>
      everyMs !== false && error instanceof ApiError && error.code === 'DENIED' ? DENIED_EVERY_MS : everyMs,
    refetchOnWindowFocus: everyMs !== false,
    enabled,
    ...(keep && { placeholderData: keepPreviousData }),
  });
}

export const refresh = (): void => void queryClient.invalidateQueries({ queryKey: ['api'] });

async function readSession({ signal: cancelled }: { signal: AbortSignal }): Promise<SessionInfo> {
  const signal = AbortSignal.timeout(POLL_TIMEOUT_MS);
  const session = await request<SessionInfo>('/api/session', { signal });
  // All tabs share the cookie, so another one may have logged in or out.
  const known = queryClient.getQueryData<SessionInfo>(SESSION_KEY);
  if (!cancelled.aborted && known !== undefined && known.user !== session.user) setSession(session);
  return session;
}

/** @param isPolled by the one component that follows the session for all others */
export const useSession = (isPolled = false): UseQueryResult<SessionInfo> =>
  useQuery({
    queryKey: SESSION_KEY,
    queryFn: readSession,
    staleTime: Infinity,
    ...(isPolled && { refetchInterval: EVERY_MS, refetchOnWindowFocus: 'always' }),
  });

/** False for a team, which has rights only on its own topics and groups. */
export const useSeesCluster = (): boolean => useSession().data?.scope !== 'own';

/** Forgets what the previous user has read. */
function setSession(session: SessionInfo): void {
  queryClient.setQueryData(SESSION_KEY, session);
  queryClient.removeQueries({ queryKey: ['api'] });
}

async function changeSession(name: 'login' | 'logout', body: object): Promise<void> {
  const session = await post<SessionInfo>(name, body);
  // A poll that began before the change would undo it.
  await queryClient.cancelQueries({ queryKey: SESSION_KEY });
  setSession(session);
}

export const logIn = (username: string, password: string): Promise<void> =>
  changeSession('login', { username, password });

export const logOut = (): Promise<void> => changeSession('logout', {});
