import { textOf, type Logger } from '@batonmq/host';
import { version } from '@batonmq/launcher';
import cookie from '@fastify/cookie';
import rateLimit from '@fastify/rate-limit';
import type { FastifyInstance, FastifyRequest } from 'fastify';
import * as v from 'valibot';
import type { SessionInfo } from '../api';
import { parseInput } from '../api/endpoint';
import { refusal } from '../refusals';
import type { ClusterAccess, ConsoleOptions } from '../options';
import { clusterProbe } from '../security/cluster-probe';
import { Sessions } from '../security/sessions';
import { verifyLogin } from '../security/verify-login';
import { ClusterChoice } from '../workspace/cluster-choice';
import { SharedWorkspace } from '../workspace/shared-workspace';
import { Workspace } from '../workspace/workspace';

/** @throws ConsoleError LOGIN_REQUIRED, CLUSTER_REQUIRED */
export type Authenticate = (request: FastifyRequest) => Promise<{ readonly user?: string; readonly value: Workspace }>;

const COOKIE = 'batonmq_session';
const LOGIN_RATE = { max: 10, timeWindow: 60_000 };
const field = v.pipe(v.string(), v.nonEmpty(), v.maxLength(256));
const loginInput = v.object({ username: field, password: field });

/** Adds `session`, and with login also `login` and `logout`. */
export async function sessionRoutes(api: FastifyInstance, options: ConsoleOptions, log: Logger): Promise<Authenticate> {
  const { nameServers, controllers, credentials, tls, login = false, readOnly = false } = options;
  const cluster: ClusterAccess = { nameServers, controllers, cluster: options.cluster, tls };
  const choice = new ClusterChoice(cluster);
  const infoOf = (user?: string, workspace?: Workspace): SessionInfo => ({
    login,
    readOnly,
    version: version(),
    user,
    ...(workspace && { cluster: choice.name, signer: workspace.user, scope: workspace.standing.scope }),
  });

  if (!login) {
    const shared = new SharedWorkspace(choice, { ...cluster, credentials }, options.proxies);
    api.addHook('onClose', () => shared.stop());
    api.get('/session', () => infoOf(undefined, shared.current));
    return async () => ({ value: await shared.get() });
  }

  const sessions = new Sessions<Workspace>();
  const expiry = setInterval(() => sessions.expire(), 60_000).unref();
  api.addHook('onClose', () => {
    clearInterval(expiry);
    return sessions.stop();
  });
  await api.register(cookie);
  await api.register(rateLimit, { global: false });

  api.get('/session', ({ cookies: { [COOKIE]: token } }): SessionInfo => {
    const session = sessions.find(token);
    if (session !== undefined || token === undefined) return infoOf(session?.user, session?.value);
    return { ...infoOf(), ended: sessions.endOf(token) };
  });
  api.post('/login', { config: { rateLimit: LOGIN_RATE } }, async (request, reply): Promise<SessionInfo> => {
    const { username: user, password } = parseInput(loginInput, request.body);
    const credentials = { accessKey: user, secretKey: password };
    await verifyLogin(clusterProbe(choice), credentials).catch((error: unknown) => {
      log.warn({ user, from: request.ip, error: textOf(error) }, 'login failed');
      throw error;
    });
    sessions.close(request.cookies[COOKIE]);
    const token = sessions.open(
      user,
      (revoke) => new Workspace({ ...cluster, cluster: choice.name, credentials }, options.proxies, revoke),
    );
    const workspace = sessions.find(token)?.value;
    await workspace?.standing.check();
    log.info({ audit: 'login', user, from: request.ip }, 'logged in');
    // The origin tells the scheme that the browser sees, also behind a proxy.
    const secure = request.protocol === 'https' || request.headers.origin?.startsWith('https:') === true;
    reply.setCookie(COOKIE, token, { path: '/api', httpOnly: true, sameSite: 'strict', secure });
    return infoOf(user, workspace);
  });
  api.post('/logout', (request, reply): SessionInfo => {
    sessions.close(request.cookies[COOKIE]);
    reply.clearCookie(COOKIE, { path: '/api' });
    return infoOf();
  });

  return async (request) => {
    const session = sessions.find(request.cookies[COOKIE]);
    if (session === undefined) throw refusal('login-required', {});
    return session;
  };
}
