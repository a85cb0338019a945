import { brokerConfig, remotingServerConfig, LiveConfig, checkNameServers, type LiveUpdate } from '@batonmq/config';
import { codeOf, textOf } from '@batonmq/host';
import { splitAddresses as splitItems } from '@batonmq/host/internals';
import { Requests } from '@batonmq/protocol';
import { RequestRejected, ResponseCode, writeJson } from '@batonmq/remoting';
import type { BrokerCore } from '../../core/core';
import type { BrokerSettings } from '../../core/settings';

/**
 * Are advertised at once, while the ports stay as they are: a container learns its mapped address only after its start.
 * In controller mode they need a restart, because the controllers and the other replicas use the address too.
 */
const ADDRESS_KEYS = ['brokerIP1', 'listenPort'] as const;

export type ConfigRequestDeps = Pick<
  BrokerCore,
  | 'host'
  | 'requests'
  | 'extraKeys'
  | 'checkNextStart'
  | 'updatedKeys'
  | 'config'
  | 'ackSettings'
  | 'topics'
  | 'registration'
  | 'role'
  | 'store'
>;

/**
 * UPDATE_BROKER_CONFIG (25) and GET_BROKER_CONFIG (26): the values in effect, without secrets.
 * @source AdminBrokerProcessor.updateBrokerConfig
 */
export function routeConfigRequests(deps: ConfigRequestDeps): void {
  const { host, requests, config, ackSettings, topics, registration, role } = deps;
  const live = new LiveConfig<BrokerSettings>(host, {
    schemas: [brokerConfig, remotingServerConfig, ...deps.extraKeys],
    values: config,
    file: config.brokerConfigPath,
    alsoLive: config.enableControllerMode ? [] : ADDRESS_KEYS,
    check: (values) => {
      if (values.namesrvAddr !== config.namesrvAddr) checkNameServers(values.namesrvAddr);
    },
    checkStart: deps.checkNextStart,
    dependent: ackSettings,
    blackList: ['configBlackList', 'brokerConfigPath', 'rocketmqHome', ...splitItems(config.configBlackList)],
  });
  const version = (): { version: string } => ({ version: writeJson(topics.dataVersion).toString('utf8') });

  requests.handle(Requests.UpdateBrokerConfig, async ({ body }) => {
    if (body === '') return { code: ResponseCode.SUCCESS, header: version() };
    const { changed, remark } = await update(live, body);
    for (const key of changed) deps.updatedKeys.add(key);
    deps.store.reconfigure(config);
    if (changed.includes('namesrvAddr')) registration.setNameServers(config.namesrvAddr ?? '');
    if (ADDRESS_KEYS.some((key) => changed.includes(key))) registration.registerAnew();
    if (changed.includes('brokerPermission') && role.isMaster) {
      // Name servers apply changed topic permissions only if the data version changes.
      topics.enterEpoch(topics.dataVersion.stateVersion);
      registration.registerNow();
    }
    return { code: ResponseCode.SUCCESS, header: version(), ...(remark === undefined ? {} : { remark }) };
  });
  requests.handle(Requests.GetBrokerConfig, () => ({
    code: ResponseCode.SUCCESS,
    header: version(),
    body: Buffer.from(live.text(), 'utf8'),
  }));
}

async function update(live: LiveConfig<BrokerSettings>, text: string): Promise<LiveUpdate> {
  try {
    return await live.update(text);
  } catch (error) {
    const isForbidden = codeOf(error) === 'CONFIG_FORBIDDEN';
    throw new RequestRejected(isForbidden ? ResponseCode.NO_PERMISSION : ResponseCode.SYSTEM_ERROR, textOf(error));
  }
}
