import type { RemotingCommand } from '@batonmq/remoting';
import type { ChangeDescription } from './define-request';

/** Whether a known user has signed a change with other credentials than the cluster's. */
export const isFromUser = ({ author }: RemotingCommand): boolean => author?.user !== undefined && !author.isNode;

/** Describes a change of a replica group that is routine between nodes, but not if a user sends it. */
export function manualChange(header: object, _body: unknown, request: RemotingCommand): ChangeDescription | undefined {
  if (!isFromUser(request)) return undefined;
  return 'brokerName' in header
    ? { resource: `Broker:${String(header.brokerName)}`, details: header }
    : { details: header };
}
