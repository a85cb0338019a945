import { codeOf } from '@batonmq/host';
import { Requests } from '@batonmq/protocol';
import { ResponseCode, type RemotingClient } from '@batonmq/remoting';
import type { ReplicaAddresses } from '../controller/replica-addresses';

/**
 * Result of verifying a connection with the broker whose id it claims. `shown`: the broker sent the proof on its HA
 * connection. `mute`: it does not support proofs (Java) or cannot be asked for one (NAT).
 * `moved`: another replica has its address. `silent`: no response, or it is restarting or busy.
 */
export type ProbeResult = 'shown' | 'denied' | 'moved' | 'mute' | 'silent' | 'unknown-id' | 'own-id';

const REQUEST_TIMEOUT_MS = 1000;
/** From an overloaded broker, or from the supervisor of one that is restarting. They say nothing about proofs. */
const TEMPORARY_CODES: readonly number[] = [ResponseCode.SERVICE_NOT_AVAILABLE, ResponseCode.SYSTEM_BUSY];

/** Checks with a broker, at its registered address, whether it owns an HA connection. */
export class ReplicaProbe {
  constructor(
    private readonly remoting: Pick<RemotingClient, 'invoke' | 'closeAddress'>,
    private readonly replicaAddresses: Pick<ReplicaAddresses, 'addressOf' | 'refresh'>,
    private readonly ownId: () => number,
    /** Whether even a healthy broker could not be reached at this address. */
    private readonly isUnroutable?: (address: string) => Promise<boolean>,
  ) {}

  /**
   * Never throws.
   * @param proof nonce for the broker to echo on its HA connection
   */
  async verify(id: number, proof: number): Promise<ProbeResult> {
    if (id === this.ownId()) return 'own-id';
    const known = this.replicaAddresses.addressOf(id);
    const result = known === undefined ? 'unknown-id' : await this.verifyAt(known, id, proof);
    if (result === 'shown' || result === 'mute') return result;
    await this.replicaAddresses.refresh();
    const address = this.replicaAddresses.addressOf(id);
    if (address === undefined) return 'unknown-id';
    return address === known ? result : this.verifyAt(address, id, proof);
  }

  private async verifyAt(address: string, id: number, proof: number): Promise<ProbeResult> {
    const values = { provenBrokerId: id, masterBrokerId: this.ownId(), linkProof: proof };
    const request = Requests.ExchangeBrokerHaInfo.request(values);
    try {
      const response = await this.remoting.invoke(address, request, REQUEST_TIMEOUT_MS);
      // The supervisor keeps its connections for some seconds after the broker is back.
      if (response.code === ResponseCode.SERVICE_NOT_AVAILABLE) this.remoting.closeAddress(address);
      if (TEMPORARY_CODES.includes(response.code)) return 'silent';
      if (response.code !== ResponseCode.SUCCESS) return 'mute';
      const { linkProven, provenBrokerId } = Requests.ExchangeBrokerHaInfo.response.header.of(response);
      if (linkProven === undefined) return 'mute';
      if (linkProven) return 'shown';
      return provenBrokerId === undefined || provenBrokerId === id ? 'denied' : 'moved';
    } catch (error) {
      return codeOf(error) === 'CONNECT_FAILED' && (await this.isUnroutable?.(address)) ? 'mute' : 'silent';
    }
  }
}
