import type { ClientConnection } from '../../core/clients/client-registry';
import type { BrokerCore } from '../../core/core';
import type { Half } from './half-message';

/** Listing so many connections takes as long as one permission check. */
const LISTED_PER_CHECK = 16;
/** In place of the user of connections that need no policy. */
const TRUSTED = Symbol('trusted address');

type ByUser = Map<string | undefined | typeof TRUSTED, ClientConnection[]>;

/**
 * Chooses the producers that are asked about transactions. A check reveals the message and any client can join a
 * producer group, so only authorized publishers are chosen. Any other user costs one permission check, however many
 * connections it has in the group.
 */
export class ProducerSearch {
  private readonly groups = new Map<string, ByUser>();

  constructor(
    private readonly deps: Pick<BrokerCore, 'clients' | 'publishers'>,
    /** Told the work of searches, in permission checks. */
    private readonly spend: (checks: number) => void,
  ) {}

  /** Makes later searches see the current members. Permissions are never cached. */
  refresh(): void {
    this.groups.clear();
  }

  /**
   * Each transaction visits the producers in turn: with a shared position, another user could steer all its checks to
   * one that cannot decide.
   */
  next({ producerGroup, realTopic, offset }: Half, lastPeerId: number | undefined): ClientConnection | undefined {
    const members = this.candidates(producerGroup, realTopic);
    const last = members.findIndex(({ peer }) => peer.id === lastPeerId);
    const start = last < 0 ? offset : last + 1;
    for (let skipped = 0; skipped < members.length; skipped++) {
      const one = members[(start + skipped) % members.length] as ClientConnection;
      // A proxy joins under the name of a topic, and has no producers for other topics.
      if (one.peer.closed || (one.isProxy && producerGroup !== realTopic)) continue;
      if (this.mayPublish(one, realTopic)) return one;
    }
    return undefined;
  }

  mayPublish({ principal: { username }, peer, clientAddress }: ClientConnection, topic: string): boolean {
    const isAllowedFrom = (remote: string): boolean =>
      this.deps.publishers?.mayPublish(username, remote, topic) ?? true;
    this.spend(1);
    return isAllowedFrom(peer.remote) && (clientAddress === undefined || isAllowedFrom(clientAddress));
  }

  private candidates(group: string, topic: string): ClientConnection[] {
    const users = this.groups.get(group) ?? this.list(group);
    const members = [...users].flatMap(([user, own]) =>
      user === TRUSTED || this.deps.publishers?.mayPublishFromSomewhere(user, topic) !== false ? own : [],
    );
    this.spend(users.size + members.length / LISTED_PER_CHECK);
    return members;
  }

  private list(group: string): ByUser {
    const users: ByUser = new Map();
    const members = this.deps.clients.producerGroup(group);
    if (members === undefined) return users;
    for (const member of members.values()) {
      const user = member.principal.isTrusted ? TRUSTED : member.principal.username;
      users.getOrInsert(user, []).push(member);
    }
    this.spend(members.size / LISTED_PER_CHECK);
    this.groups.set(group, users);
    return users;
  }
}
