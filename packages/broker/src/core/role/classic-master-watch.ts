import { brokerAddresses, storePaths } from '@batonmq/config';
import { CheckedFile } from '@batonmq/host/internals';
import { Requests } from '@batonmq/protocol';
import { ResponseCode, decodeReply } from '@batonmq/remoting';
import type { BrokerCore } from '../core';

const TIMEOUT_MS = 3000;

/**
 * Notices that this broker has got controller mode before its classic master. If it founded the group, that master
 * would go on acknowledging messages, and truncate them when it joins (docs/deployment/controller-mode.md).
 *
 * The sighting is kept in a file, because the master's log stays the longer one after it has stopped. An operator ends
 * the wait by deleting that file.
 */
export class ClassicMasterWatch {
  private readonly file: CheckedFile<{ readonly address: string }>;

  constructor(private readonly core: Pick<BrokerCore, 'host' | 'config' | 'remoting' | 'registration'>) {
    this.file = new CheckedFile(core.host, `${storePaths(core.config).root}/classicMaster`, 'classic master');
  }

  /** See `RoleListener.objectionToFounding`. @throws HostError */
  async objection(): Promise<string | undefined> {
    if (this.file.read() === 'missing') await this.look();
    const seen = this.file.read();
    if (seen === 'missing') return undefined;
    const master = seen === 'damaged' ? 'the classic master' : `the classic master ${seen.address}`;
    return (
      `${master} may have messages that this broker lacks, so restart that master in controller mode next; ` +
      `if its store is lost, release this broker with: rm ${this.file.path}`
    );
  }

  /** Discards the sighting. @throws HostError */
  forget(): void {
    const { files } = this.core.host;
    if (files.stat(this.file.path) !== undefined) files.remove(this.file.path);
  }

  private async look(): Promise<void> {
    const nameServers = await this.core.registration.nameServers();
    const routed = new Set(await Promise.all(nameServers.map((one) => this.masterListedAt(one))));
    // A former master can find the route of its own previous process.
    routed.delete(brokerAddresses(this.core.config).address);
    for (const address of routed) {
      if (address === undefined || !(await this.isClassicMaster(address))) continue;
      const { commit } = await this.file.stage({ address });
      return commit();
    }
  }

  /** Asks for all brokers, because RocketMQ 4's name servers do not know the request for one group. */
  private async masterListedAt(nameServer: string): Promise<string | undefined> {
    const { remoting, config } = this.core;
    const type = Requests.GetBrokerClusterInfo;
    const response = await remoting.invoke(nameServer, type.request({}), TIMEOUT_MS).catch(() => undefined);
    if (response?.code !== ResponseCode.SUCCESS) return undefined;
    const { brokerAddrTable, clusterAddrTable } = decodeReply(type, response).body;
    if (!clusterAddrTable[config.brokerClusterName]?.includes(config.brokerName)) return undefined;
    return brokerAddrTable[config.brokerName]?.brokerAddrs['0'];
  }

  /** A route outlives its broker, and does not show the mode, so only the broker itself can tell. */
  private async isClassicMaster(address: string): Promise<boolean> {
    const { remoting, config } = this.core;
    const type = Requests.GetBrokerConfig;
    const response = await remoting.invoke(address, type.request({}), TIMEOUT_MS).catch(() => undefined);
    if (response === undefined || response.code === ResponseCode.REQUEST_CODE_NOT_SUPPORTED) return false;
    // After a denial, the route is all that is known. ACL 1.0 denies with SYSTEM_ERROR, so every rejection counts.
    if (response.code !== ResponseCode.SUCCESS) return true;
    const keys = decodeReply(type, response).body;
    return (
      keys.get('brokerClusterName') === config.brokerClusterName &&
      keys.get('brokerName') === config.brokerName &&
      keys.get('enableControllerMode') !== 'true' &&
      keys.get('brokerRole') !== 'SLAVE'
    );
  }
}
