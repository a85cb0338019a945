import { parseAddress, type Timers } from '@batonmq/host';
import { decodeReply, type Sign } from '@batonmq/remoting';
import { AddressFallback, type FallbackSource } from '@batonmq/remoting/internals';
import { standardRequests } from './catalog';
import { ForwardingHeader } from './forwarding';
import { GetBrokerConfig } from './requests';

/** A broker's internal address, `brokerIP2:listenPort`, from its advertised and HA addresses. */
export function internalAddressOf(address: string, haAddress: string): string | undefined {
  const port = parseAddress(address)?.port;
  return port === undefined || parseAddress(haAddress) === undefined
    ? undefined
    : haAddress.replace(/:\d+$/, `:${port}`);
}

/**
 * Lets a `RemotingClient` reach brokers at their internal address when `brokerIP1` is unreachable (NAT).
 * @param lookup maps an advertised address to the internal one
 * @param sign signs the identity check, for a client that does not
 */
export function internalAddressFallback(
  timers: Pick<Timers, 'after'>,
  lookup: FallbackSource['lookup'],
  sign: Sign = (request) => request,
): AddressFallback {
  return new AddressFallback(timers, {
    lookup,
    appliesTo(code) {
      const servedBy = standardRequests.get(code)?.servedBy;
      return servedBy !== 'namesrv' && servedBy !== 'controller';
    },
    async verify(address, invoke, user) {
      // A broker assigns a connection to the user of its first request.
      const request = { ...GetBrokerConfig.request({}), header: ForwardingHeader.encodeSome({ sentBy: user }) };
      const { body } = decodeReply(GetBrokerConfig, await invoke(sign(request, address)));
      return `${body.get('brokerIP1')}:${body.get('listenPort')}` === address;
    },
  });
}
