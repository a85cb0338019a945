import { OLDEST_VERSION, PROTOCOL_VERSION, type Hello } from '../proto/codec';
import type { NodeId } from '../core/types';
import type { TransportIdentity } from './transport';

export type Verdict =
  | {
      readonly accepted: true;
      readonly peer: NodeId;
      /** Set for an unknown peer whose configuration is newer than the locally committed one. */
      readonly unknownPeer?: { readonly address: string; readonly peersIndex: number };
    }
  | { readonly accepted: false; readonly because: string };

export function helloTo(identity: TransportIdentity, to: NodeId, rejection = ''): Hello {
  const versions = { protocolVersion: PROTOCOL_VERSION, oldestVersion: OLDEST_VERSION };
  const { group, id: from, peers, peersIndex = 0 } = identity;
  const address = peers.find((peer) => peer.id === from)?.address ?? '';
  return { ...versions, group, from, to, rejection, address, peersIndex };
}

/** Checks version, group and receiver, and that the sender is a member or has a newer configuration. */
export function validateHello(identity: TransportIdentity, hello: Hello): Verdict {
  const reject = (because: string): Verdict => ({ accepted: false, because });
  if (hello.rejection !== '') return reject(`the peer rejects: ${hello.rejection}`);
  if (hello.oldestVersion > PROTOCOL_VERSION || hello.protocolVersion < OLDEST_VERSION) {
    const theirs = `${hello.oldestVersion} to ${hello.protocolVersion}`;
    return reject(
      `node ${hello.from} speaks versions ${theirs}, node ${identity.id} ${OLDEST_VERSION} to ${PROTOCOL_VERSION}`,
    );
  }
  if (hello.group !== identity.group) {
    return reject(`node ${hello.from} belongs to group ${hello.group}, not ${identity.group}`);
  }
  if (hello.to !== identity.id) return reject(`node ${hello.from} looks for ${hello.to}, this is ${identity.id}`);
  if (hello.from !== identity.id && identity.peers.some((peer) => peer.id === hello.from)) {
    return { accepted: true, peer: hello.from };
  }
  const { peersIndex = 0 } = hello;
  if (hello.from === identity.id || peersIndex <= (identity.settledIndex ?? 0)) {
    return reject(`node ${hello.from} is not a member of group ${identity.group}`);
  }
  return { accepted: true, peer: hello.from, unknownPeer: { address: hello.address ?? '', peersIndex } };
}
