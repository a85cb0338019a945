import type { RemotingCommand } from '@batonmq/remoting';
import { spellingOf } from './bodies/any-case';
import { jsonOf } from './bodies/codecs';

/** The actions that a policy grants, one bit each. @source Action */
export const Action = { Pub: 1, Sub: 2, Create: 4, Update: 8, Delete: 16, Get: 32, List: 64 } as const;
/** An action as it is spelled in policies. */
export type ActionName = keyof typeof Action;

/** Requires one of several actions on every resource that a request names in `source`. */
export interface RequiredPermission<Source extends string = string> {
  readonly on: 'Cluster' | 'Topic' | 'Group';
  /** Bit mask of {@link Action}; any one suffices. */
  readonly oneOf: number;
  /**
   * A header field (`topic`) or a path into the JSON body (`body.mqSet[].topic`). Absent: all resources of the type.
   */
  readonly source?: Source;
  /** Separator, if the field holds several names. */
  readonly split?: string;
  /** A request without the name is allowed. By default it is denied. */
  readonly ifNamed?: true;
  /** The members on the path may be written in any case, because the body's schema accepts that. */
  readonly isAnyCase?: true;
  /** The topic may be a pop retry topic, `%RETRY%g_t`, of the group in this header field. */
  readonly retryOf?: Source;
  /** A name that needs no permission. */
  readonly except?: string;
}

/** All of the listed permissions; or `authenticated`: any known user; or `super`: super users only. */
export type RequiredPermissions<Source extends string = string> =
  | readonly RequiredPermission<Source>[]
  | 'authenticated'
  | 'super';

type PathTo<T> = T extends string
  ? ''
  : T extends Buffer | ReadonlyMap<unknown, unknown>
    ? never
    : T extends readonly (infer Item)[]
      ? `[]${PathTo<Item>}`
      : T extends object
        ? { [K in keyof T & string]-?: `.${K}${PathTo<T[K]>}` }[keyof T & string]
        : never;

/** The header fields and body paths of a request, so that a misspelled source does not compile. */
export type PermissionSource<Header, Body> = (keyof Header & string) | `body${PathTo<Body>}`;

const on =
  (type: 'Topic' | 'Group') =>
  <const Source extends string>(
    source: Source,
    ...actions: [ActionName, ...ActionName[]]
  ): RequiredPermission<Source> => ({
    on: type,
    oneOf: actions.reduce((all, name) => all | Action[name], 0),
    source,
  });

/** Requires one of `actions` on the topics in `source`. `%RETRY%g` counts as the group g. */
export const onTopic = on('Topic');
/** Requires one of `actions` on the consumer groups in `source`. */
export const onGroup = on('Group');
/** Applies a permission only if the request names the resource. */
export const ifNamed = <Source extends string>(permission: RequiredPermission<Source>): RequiredPermission<Source> => ({
  ...permission,
  ifNamed: true,
});

/** For a path through an `anyCaseObject`. */
export const inAnyCase = <Source extends string>(
  permission: RequiredPermission<Source>,
): RequiredPermission<Source> => ({
  ...permission,
  isAnyCase: true,
});

/** Requires Get or List on all topics. */
export const readAllTopics: RequiredPermission<never> = { on: 'Topic', oneOf: Action.Get | Action.List };
/** Requires Get or List on all consumer groups. */
export const readAllGroups: RequiredPermission<never> = { on: 'Group', oneOf: Action.Get | Action.List };
/** Requires Get on the broker's cluster; on nodes outside a cluster, on all clusters. */
export const readCluster: RequiredPermission<never> = { on: 'Cluster', oneOf: Action.Get };
/** Like {@link readCluster}, for Update. */
export const updateCluster: RequiredPermission<never> = { on: 'Cluster', oneOf: Action.Update };

const CHANGES = Action.Create | Action.Update | Action.Delete;

/** Whether no permission to send, consume or read is enough. */
export const onlyForChanges = (permissions: RequiredPermissions): boolean =>
  typeof permissions === 'string' ? permissions === 'super' : permissions.some(({ oneOf }) => (oneOf & ~CHANGES) === 0);

/**
 * Returns the resource names that a request has in a permission's `source`. The body is not validated first: a proxy
 * relays it unchanged, and a Java broker may accept what the schema would drop. A schema must therefore not transform a
 * resource name, or default it to anything but the empty string.
 * @throws RemotingError BODY_MALFORMED
 */
export function resourceNames(request: RemotingCommand, source: string, split?: string, isAnyCase = false): string[] {
  if (source.startsWith('body.')) return namesIn(jsonOf(request.body), source.split('.').slice(1), isAnyCase);
  const value = request.extFields[source]?.toString();
  if (!value) return [];
  return split === undefined ? [value] : value.split(split).filter((name) => name !== '');
}

function namesIn(value: unknown, [step, ...rest]: readonly string[], isAnyCase: boolean): string[] {
  if (value === null || value === undefined) return [];
  // A value that is not a string must not count as an absent name.
  if (step === undefined) return [typeof value === 'string' ? value : JSON.stringify(value)];
  if (typeof value !== 'object') return [];
  const isList = step.endsWith('[]');
  const declared = isList ? step.slice(0, -2) : step;
  const next = (value as Record<string, unknown>)[isAnyCase ? (spellingOf(value, declared) ?? declared) : declared];
  return isList && Array.isArray(next)
    ? next.flatMap((item) => namesIn(item, rest, isAnyCase))
    : namesIn(next, rest, isAnyCase);
}
