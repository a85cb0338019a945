import type { Session } from '@batonmq/client/internals';
import { ClientError, masterOf } from '@batonmq/cluster-client';
import { suggestedCommand } from './doctor/with-name-servers';

/** The error for messages that exist, but that their topic's `perm` keeps from being read. */
export async function notReadable(session: Session, topic: string, brokerName: string): Promise<ClientError> {
  const master = masterOf(await session.routes.refresh(topic), brokerName);
  const grant = (address: string): string =>
    suggestedCommand(['updateTopicPerm', '-b', address, '-t', topic, '-p', '6'], session.nameServers.all);
  return new ClientError('BAD_OPTION', `the topic ${topic} has no read permission on ${brokerName}`, {
    hint:
      master === undefined
        ? 'grant it when that group has a master'
        : `unless brokerPermission denies it, grant it with: ${grant(master)}`,
  });
}
