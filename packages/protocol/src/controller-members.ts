import { splitAddresses } from '@batonmq/host/internals';

/** A member of the controllers' Raft group. */
export interface ControllerMember {
  readonly id: string;
  /** `host:port` for requests. */
  readonly address: string;
  readonly isLearner: boolean;
}

/** A name, an IPv4 address or a bracketed IPv6 address, with a port. */
const ADDRESS = String.raw`(?:[^:]+|\[[^\]]*\]):\d+`;

/** The first match applies. */
const FORMS = [
  // RocketMQ's jRaft controller omits the id.
  new RegExp(`^(?<address>${ADDRESS})$`),
  // With jRaft keys, BatonMQ's id is the Raft address.
  new RegExp(`^(?<id>${ADDRESS}):(?<address>${ADDRESS})$`),
  // The same with unbracketed IPv6, which can be split only because the host repeats.
  /^(?<id>(?<host>[^:]*:[^:]*:.{0,64}):\d+):(?<address>\k<host>:\d+)$/,
  /^(?<id>[^:]+):(?<address>.+:\d+)$/,
];

/**
 * Parses the member list in the response to CONTROLLER_GET_METADATA_INFO (1005). Malformed entries are left out. A
 * member without an id is identified by its address.
 * @example controllerMembers({ peers: 'n0:a:9878;' }); // [{ id: 'n0', address: 'a:9878', isLearner: false }]
 */
export function controllerMembers({
  peers = '',
  learners = '',
}: {
  readonly peers?: string | undefined;
  readonly learners?: string | undefined;
}): ControllerMember[] {
  return splitAddresses(peers).flatMap((peer) => {
    const { address, id = peer } = FORMS.map((form) => form.exec(peer)).find(Boolean)?.groups ?? {};
    return address === undefined ? [] : [{ id, address, isLearner: learners.split(';').includes(id) }];
  });
}
