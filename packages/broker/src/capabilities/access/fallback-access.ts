import { Directory, NodeAccess, type Account } from '@batonmq/auth';
import { brokerAddresses, type BrokerConfig } from '@batonmq/config';
import type { Host } from '@batonmq/host';
import type { RequestCatalog } from '@batonmq/protocol';
import { JsonFile } from '../../core/metadata/json-file';
import { usersPath } from './users-file';

/**
 * Creates access control for the fallback forwarder from the broker's user file. The file is read on the first lookup
 * and again after it changes.
 * @throws AuthError BAD_SETTING
 */
export function fallbackAccess(host: Host, config: BrokerConfig, catalog?: RequestCatalog): NodeAccess {
  const path = usersPath(config);
  const users = new Directory();
  let seen = '';
  const account = (username: string): Account | undefined => {
    const stat = host.files.stat(path);
    const stamp = `${stat?.bytes} ${stat?.modifiedMs}`;
    if (stamp !== seen) users.load(new JsonFile(host, path).read());
    seen = stamp;
    return users.account(username);
  };
  const { brokerClusterName: clusterName, rocketmqHome, enableLmq } = config;
  const isOwnAddress = (address: string): boolean => address === brokerAddresses(config).address;
  return new NodeAccess(host, config, {
    clusterName,
    rocketmqHome,
    enableLmq,
    catalog,
    isOwnAddress,
    users: {
      account,
      whyNoUsers: () => (users.size === 0 ? 'its broker is restarting, and has saved none' : undefined),
    },
  });
}
