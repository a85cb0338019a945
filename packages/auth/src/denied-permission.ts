import { Action, resourceNames, type RequiredPermission } from '@batonmq/protocol';
import { RemotingError, RequestCode, type RemotingCommand } from '@batonmq/remoting';
import { RETRY_PREFIX } from '@batonmq/message';
import type { AddressSegments } from './addresses';
import { deadLetterOwnerOf } from './dead-letter-owner';
import type { ResourceType } from './resource';
import type { AclIndex } from './acl-index';

/** A required permission that the user lacks; reported in the audit log and the response. */
export interface DeniedPermission {
  readonly on: ResourceType;
  /** Undefined if all resources of the type are required, or the request has no name. */
  readonly name: string | undefined;
  readonly oneOf: number;
  readonly because: 'denied by a policy' | 'no policy allows it' | 'the request names none' | 'the name is too long';
}

/** A request and the ACL of its sender. */
export interface AuthorizationContext {
  readonly request: RemotingCommand;
  readonly acl: AclIndex;
  readonly source: () => AddressSegments | undefined;
  /** The name for `Cluster` permissions. Undefined requires permission on all clusters. */
  readonly clusterName: string | undefined;
  readonly mayHavePopped?: MayHavePopped | undefined;
}

/** Whether a broker has, or has had, both this group and this topic. */
export type MayHavePopped = (group: string, topic: string) => boolean;

/**
 * Returns the first required permission that the ACL does not grant.
 * @throws RemotingError BODY_MALFORMED
 */
export function findDeniedPermission(
  context: AuthorizationContext,
  permissions: readonly RequiredPermission[],
): DeniedPermission | undefined {
  for (const permission of permissions) {
    const denied = checkPermission(context, permission);
    if (denied !== undefined) return denied;
  }
  const owner = deadLetterOwnerOf(context.request);
  return owner === undefined ? undefined : checkNamedResource(context, CHANGE_GROUP, owner);
}

const CHANGE_GROUP: RequiredPermission = { on: 'Group', oneOf: Action.Update };

/** The store's limit. It bounds the work for a made-up name. */
const MAX_TOPIC_LENGTH = 255;

/**
 * A prefix grants names of any length, and handlers can hash a name once per queue. No resource has such a long one.
 */
const MAX_NAME_LENGTH = 2048;

/** Every underscore in the name of a retry topic can take a check of its own. */
const MAX_RETRY_OWNERS = 100_000;

const PUBLISH: RequiredPermission = { on: 'Topic', oneOf: Action.Pub };

/** Returns the denial for the first topic that the user may not publish to. */
export function findDeniedPublish(
  context: AuthorizationContext,
  topics: readonly string[],
): DeniedPermission | undefined {
  for (const topic of topics) {
    const denied = checkNamedResource(context, PUBLISH, topic);
    if (denied !== undefined) return denied;
  }
  return undefined;
}

function checkPermission(context: AuthorizationContext, permission: RequiredPermission): DeniedPermission | undefined {
  const { source, split } = permission;
  if (source === undefined) {
    return checkResource(
      context,
      permission,
      permission.on,
      permission.on === 'Cluster' ? context.clusterName : undefined,
    );
  }
  const names = resourceNames(context.request, source, split, permission.isAnyCase);
  if (names.length > 1) checkRetryOwnerCount(names);
  for (const name of names) {
    const denied = checkNamedResource(context, permission, name);
    if (denied !== undefined) return denied;
  }
  if (names.length > 0 || permission.ifNamed) return undefined;
  return { on: permission.on, name: undefined, oneOf: permission.oneOf, because: 'the request names none' };
}

function checkRetryOwnerCount(names: readonly string[]): void {
  let count = 0;
  for (const name of names) {
    if (name.startsWith(RETRY_PREFIX)) count += popGroupsIn(name.slice(RETRY_PREFIX.length)).length;
    if (count > MAX_RETRY_OWNERS) {
      throw new RemotingError(
        'BODY_MALFORMED',
        `its retry topics have more than ${MAX_RETRY_OWNERS} underscores; split the request`,
      );
    }
  }
}

function checkNamedResource(
  context: AuthorizationContext,
  permission: RequiredPermission,
  name: string,
): DeniedPermission | undefined {
  if (name.length > MAX_NAME_LENGTH) {
    return {
      on: permission.on,
      name: name.slice(0, MAX_TOPIC_LENGTH),
      oneOf: permission.oneOf,
      because: 'the name is too long',
    };
  }

  if (name === permission.except) return undefined;
  if (permission.on !== 'Topic' || !name.startsWith(RETRY_PREFIX)) {
    return checkResource(context, permission, permission.on, name);
  }

  const rest = name.slice(RETRY_PREFIX.length);
  const isRead = permission.oneOf === Action.Sub;
  // Ordered consumers, and others whose send-back failed, send retries and dead letters to their retry topic
  // themselves.
  if (permission.oneOf === Action.Pub) permission = { ...permission, oneOf: Action.Sub };

  const plus = rest.indexOf('+');
  if (plus >= 0) return checkResource(context, permission, 'Group', rest.slice(0, plus));

  const group = permission.retryOf === undefined ? undefined : resourceNames(context.request, permission.retryOf)[0];
  if (!group || !rest.startsWith(`${group}_`)) {
    const reader = isRead ? (group ?? resourceNames(context.request, 'consumerGroup')[0]) : undefined;
    const others =
      reader !== undefined && reader !== rest ? popGroupsIn(rest) : affectedGroups(context, permission, rest);
    for (const owner of [rest, ...others]) {
      const denied = checkResource(context, permission, 'Group', owner);
      if (denied !== undefined) return denied;
    }
    return undefined;
  }

  // The pop retry topic of group g and topic t. Both are checked, because the name could also mean group `g_t`.
  return (
    checkResource(context, permission, 'Group', group) ??
    checkResource(context, permission, 'Topic', rest.slice(group.length + 1))
  );
}

/**
 * The groups whose pop retries `%RETRY%a_b_c` can hold besides those of group `a_b_c`: `a` and `a_b`. A broker hides
 * them from that group, but not from an unrelated one, such as a tool's.
 */
const popGroupsIn = (name: string): string[] =>
  [...name.slice(0, MAX_TOPIC_LENGTH).matchAll(/(?<=.)_/g)].map(({ index }) => name.slice(0, index));

/** The groups that share `%RETRY%<name>`, if the request reads or changes that topic as a whole. */
function affectedGroups(
  { request, mayHavePopped }: AuthorizationContext,
  { oneOf }: RequiredPermission,
  name: string,
): string[] {
  const isWhole = request.code === RequestCode.QUERY_MESSAGE || (oneOf & (Action.Create | Action.Delete)) !== 0;
  return isWhole ? popGroupsIn(name).filter((group) => mayHavePopped?.(group, name.slice(group.length + 1))) : [];
}

function checkResource(
  context: AuthorizationContext,
  permission: RequiredPermission,
  on: ResourceType,
  name: string | undefined,
): DeniedPermission | undefined {
  const verdict = context.acl.verdict(on, name, permission.oneOf, context.source);
  if (verdict === 'allowed') return undefined;
  return {
    on,
    name,
    oneOf: permission.oneOf,
    because: verdict === 'denied' ? 'denied by a policy' : 'no policy allows it',
  };
}
