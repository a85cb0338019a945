import type { Network } from '@batonmq/host';
import { controllerHeaders, RequestCode, ResponseCode, type RemotingClient } from '@batonmq/remoting';
import { HaError } from '../errors';

const ASK_TIMEOUT_MS = 1000;

/** To be spread into the address that is connected to; empty is plain text. */
export interface LinkSecurity {
  readonly tls?: 'host';
}
const AS_THE_HOST: LinkSecurity = { tls: 'host' };

/**
 * With whom the log travels in plain text although TLS is on: Java's HA knows none. Whether a master's port does is asked of
 * that broker, over TLS. Trying one after the other would let whoever can break a handshake choose plain text.
 */
export class PlainPeers {
  /** Whether the operator has named `ip:port`. */
  isNamed: (address: string) => boolean = () => false;

  constructor(
    private readonly network: Pick<Network, 'connectsWithTls'>,
    private readonly remoting: Pick<RemotingClient, 'invoke'>,
  ) {}

  /** In controller mode. Only a named master is asked: a failover waits for the answer. */
  async towards(haAddress: string, brokerAddress: string): Promise<LinkSecurity> {
    if (this.network.connectsWithTls?.() !== true || !this.isNamed(haAddress)) return AS_THE_HOST;
    return (await this.knowsTls(brokerAddress)) ? AS_THE_HOST : {};
  }

  /**
   * Without a controller every master is asked: Java's takes any eight bytes for an acknowledged offset, those of a TLS handshake too.
   * @throws HaError HA_NO_TLS, HA_NO_ADDRESS
   */
  async towardsClassic(haAddress: string, brokerAddress: string): Promise<LinkSecurity> {
    if (this.network.connectsWithTls?.() !== true || (await this.knowsTls(brokerAddress))) return AS_THE_HOST;
    if (this.isNamed(haAddress)) return {};
    throw new HaError('HA_NO_TLS', `tls.enable is on, but the HA port at ${haAddress} knows no TLS`, {
      hint: 'to follow that master in plain text, name its address in haTrustedAddresses',
    });
  }

  private async knowsTls(address: string): Promise<boolean> {
    if (address === '') {
      throw new HaError('HA_NO_ADDRESS', 'the master cannot be asked whether its HA port knows TLS', {
        hint: 'name servers tell its address once it has registered',
      });
    }
    const request = { code: RequestCode.EXCHANGE_BROKER_HA_INFO };
    const { code, remark = '', extFields } = await this.remoting.invoke(address, request, ASK_TIMEOUT_MS);
    if (code === ResponseCode.SUCCESS) return controllerHeaders.ExchangeHaInfo.decode(extFields).haTls === true;
    // RocketMQ 4.
    if (code === ResponseCode.REQUEST_CODE_NOT_SUPPORTED) return false;
    throw new HaError('HA_NO_TLS', `${address} does not say whether its HA port knows TLS: code ${code} ${remark}`);
  }
}
