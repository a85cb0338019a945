import { RequestCode } from '@batonmq/remoting';
import { finding, type Check } from '../finding';
import { shortList } from '../short-list';
import type { Values } from '../snapshot';

const hasAclFiles = (config: Values): boolean => config.get('aclEnable') === 'true';

function requiresSignature(config: Values): boolean {
  const whitelist = (config.get('authenticationWhitelist') ?? '').split(',').map(Number);
  if (hasAclFiles(config) || whitelist.includes(RequestCode.TRANSFER_MASTERSHIP)) return false;
  return config.get('authenticationEnabled') === 'true';
}

const unsignedControllers =
  (isGuarded: (brokerConfig: Values) => boolean): Check =>
  ({ brokers, controllers }) => {
    const isNeeded = brokers.some(({ config }) => config?.get('enableControllerMode') === 'true' && isGuarded(config));
    const lacking = controllers.filter(({ metadata }) => metadata?.lacksCredentials).map(({ address }) => address);
    if (!isNeeded || lacking.length === 0) return [];
    return [finding('controller-unsigned', 'credentials of the controllers', { controllers: shortList(lacking) })];
  };

/** Reports controllers without the cluster credentials, if their brokers deny unsigned requests. */
export const deniedControllers = unsignedControllers(requiresSignature);

/** With ACL 1.0, a whitelist of addresses may admit them, which tools cannot read. */
export const possiblyDeniedControllers = unsignedControllers(hasAclFiles);
