import { Requests } from '@batonmq/protocol';
import { ResponseCode, decodeReply, type RemotingClient, type Response } from '@batonmq/remoting';
import type { ReplicaAddresses } from '../controller/replica-addresses';

/** `no-answer`: the replica that was asked is down, frozen or cut off, or is a Java broker. */
export type CallBackResult = 'reached' | 'failed' | 'no-answer';

const CALL_TIMEOUT_MS = 800;
/** Leaves time for the way to the replica and back. */
const ANSWER_TIMEOUT_MS = CALL_TIMEOUT_MS + 300;

const { ExchangeBrokerHaInfo } = Requests;

/**
 * Both sides of the request with which a replica learns whether another one can connect to its port. Both use new
 * connections. So a replica that could not be reached as master, or a failure of DNS, gives no answer.
 */
export class CallBacks {
  /** @param isMaster whether this replica follows the broker at an address. That needs no controller */
  constructor(
    private readonly remoting: Pick<RemotingClient, 'invokeOnNewConnection'>,
    private readonly replicas: Pick<ReplicaAddresses, 'memberAt'>,
    private readonly isMaster: (address: string) => boolean,
    private readonly ownAddress: string,
  ) {}

  /** Asks the replica at `address` to send a request to this one. Never throws. */
  async ask(address: string): Promise<CallBackResult> {
    const request = ExchangeBrokerHaInfo.request({ callBackAt: this.ownAddress });
    try {
      const response = await this.remoting.invokeOnNewConnection(address, request, ANSWER_TIMEOUT_MS);
      const { hasCalledBack } = decodeReply(ExchangeBrokerHaInfo, response).header;
      if (hasCalledBack === undefined) return 'no-answer';
      return hasCalledBack ? 'reached' : 'failed';
    } catch {
      return 'no-answer';
    }
  }

  /** Calls only a registered replica of this group, because the address comes from the network. */
  async callBack(address: string): Promise<Response> {
    if (!this.isMaster(address) && (await this.replicas.memberAt(address)) === undefined) {
      return { code: ResponseCode.SYSTEM_ERROR, remark: 'expected the address of a replica of this group' };
    }
    const hasCalledBack = await this.remoting
      .invokeOnNewConnection(address, ExchangeBrokerHaInfo.request({}), CALL_TIMEOUT_MS)
      .then(
        () => true,
        () => false,
      );
    return { code: ResponseCode.SUCCESS, header: ExchangeBrokerHaInfo.response.header.encode({ hasCalledBack }) };
  }
}
