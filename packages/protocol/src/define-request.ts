import {
  RemotingError,
  RequestCode,
  ResponseCode,
  header,
  optional,
  text,
  type BodyCodec,
  type ExtFields,
  type HeaderCodec,
  type HeaderShape,
  type HeaderValues,
  type OutgoingRequest,
  type RemotingCommand,
  type RequestType,
} from '@batonmq/remoting';
import { MAX_FRAME_BYTES } from '@batonmq/remoting/internals';
import { pollTimeOf } from './long-poll';
import { noBody } from './bodies/codecs';
import {
  onlyForChanges,
  type PermissionSource,
  type RequiredPermission,
  type RequiredPermissions,
} from './permissions';

/**
 * Which node serves a request.
 * - `master`: the master of a replica group. Slaves, and the supervisor of a restarting broker, forward it there.
 * - `replica`: any replica of a group. The supervisor of a restarting broker forwards it.
 * - `broker`: the broker that it was sent to. Never forwarded; a slave may reject it.
 * - `all-brokers`: every replica group. A proxy sends it to each; a supervisor acknowledges it, since clients repeat
 *   it.
 * - `container`: a broker container, on its own port. Brokers reject it.
 * - `client`: a client, on its connection to a broker. A proxy relays it to the client.
 */
export type ServedBy =
  | 'master'
  | 'replica'
  | 'broker'
  | 'all-brokers'
  | 'namesrv'
  | 'controller'
  | 'container'
  | 'client';

/**
 * Whether a request may be sent again after an attempt with an unknown outcome.
 * - `idempotent`: yes.
 * - `deduplicate`: yes; the master recognizes the retry by its send ID. Only for the standard sends.
 * - `at-least-once`: a retry may cause a duplicate. Clients and proxies retry; a forwarding broker reports the failure.
 * - `never`: a retry could undo a later change.
 */
export type RetryRule = 'idempotent' | 'deduplicate' | 'at-least-once' | 'never';

/**
 * How limits treat a request (docs/operations/quotas.md). A request without a kind counts towards no quota.
 * - `send`: adds messages. It waits during an overload, and counts as messages and bytes sent.
 * - `read`: returns messages, which count as bytes read.
 * - `change`: an administrative change of a replicated table.
 * - `control`: keeps a client working, or ends what it holds. No quota refuses it, and memory is reserved for it.
 */
type RequestKind = 'send' | 'read' | 'change' | 'control';

interface RoutingRules {
  readonly kind?: RequestKind;
  readonly servedBy: ServedBy;
  readonly retry: RetryRule;
  /** Nodes send it to each other and applications never do, so it needs a Super user or a permission on the cluster. */
  readonly nodesOnly?: true;
  /** If it names no broker, a proxy tries the replica groups in turn. */
  readonly anyGroup?: true;
  /**
   * Without a controller no master is elected, so a slave serves it while its master is unreachable. So does a master
   * that is cut off.
   */
  readonly classicSlaveFallback?: true;
  /**
   * How long RocketMQ's clients wait for the response, if less than their default of 3000 ms. A proxy responds earlier.
   */
  readonly clientTimeoutMs?: number;
  /** Whether the broker leaves this request without a response, even if it is not marked as one-way. */
  readonly hasNoResponse?: (request: RemotingCommand) => boolean;
  /** Brokers do not serve it on their fast port (`listenPort - 2`). */
  readonly mainPortOnly?: true;
  /** Its response hides messages from other consumers, so it must not be served after its caller has gone. */
  readonly leasesMessages?: true;
  /** A further response code with which slaves reject it; the caller retries at the master. */
  readonly notMasterCode?: number;
}

/** What the audit record of a change says about it. It must not contain a secret. */
export interface ChangeDescription {
  /** Such as `User:shop`. Default: the topics and groups that the permissions name, or else `Cluster`. */
  readonly resource?: string;
  readonly details?: object;
}

/** Everything that is known about a request: wire format, routing, retries and permissions. */
export interface RequestDeclaration<H = unknown, B = unknown, RH = unknown, RB = unknown, BIn = unknown, RBIn = unknown>
  extends RequestType<H, B, RH, RB, BIn, RBIn>, RoutingRules {
  /** Header fields are named as on the wire. */
  readonly permissions: RequiredPermissions;
  /**
   * Defined for administrative changes. Returns undefined if this request is routine after all.
   * @throws RemotingError FIELD_MISSING, BODY_MALFORMED
   */
  readonly describeChange: ((request: RemotingCommand) => ChangeDescription | undefined) | undefined;
  /** Wire name of the field that holds the long-poll time in ms. Each retry reduces it to the time left. */
  readonly longPollField: string | undefined;
  /** How long a request may wait for messages, in ms; 0 unless it is a long poll. */
  pollTimeOf(request: RemotingCommand): number;
  /** The value of the header field `topic`, if this request declares one. */
  topicOf(request: RemotingCommand): string | undefined;
  /** The replica group that a request names, if any. @throws RemotingError BODY_MALFORMED */
  brokerNameOf(request: RemotingCommand): string | undefined;
}

interface Definition<S extends HeaderShape, B, RS, RB, BIn, RBIn> extends RoutingRules {
  readonly code: number;
  /** Default: the name of `code` in `RequestCode`. */
  readonly name?: string;
  readonly header?: S;
  readonly body?: BodyCodec<B, BIn>;
  readonly response?: { readonly header?: RS; readonly body?: BodyCodec<RB, RBIn> };
  readonly permissions: RequiredPermissions<NoInfer<PermissionSource<S, BIn>>>;
  /**
   * A request gets an audit record if its kind is `change`, or it needs a Super user, Create, Update or Delete, unless
   * it is `nodesOnly`. This function adds to the record, or returns undefined for a request that needs none.
   */
  readonly audit?: (
    header: NoInfer<HeaderValues<S>>,
    body: NoInfer<B>,
    request: RemotingCommand,
  ) => ChangeDescription | undefined;
  readonly longPollField?: NoInfer<keyof S & string>;
  /** For requests that name their replica group in the body instead of the header field `bname`. */
  readonly brokerNameInBody?: (body: B) => string | undefined;
}

/** Any request to a broker may name its replica group; a proxy routes by it. @source RpcRequestHeader */
const commonFields = { bname: optional(text()) };
type NoFields = Record<never, never>;

const NAMES = new Map<number, string>(Object.entries(RequestCode).map(([name, code]) => [code, name]));

/**
 * Declares a request. Handlers, callers, authorization, forwarding and retries all derive from the result.
 * @throws RemotingError BAD_DECLARATION if an `ifNamed` permission refers to a header field with a default name,
 * or if a `nodesOnly` request needs no permission on the cluster
 * @example
 * const PauseTopic = defineRequest({
 *   code: 9001,
 *   name: 'PAUSE_TOPIC',
 *   header: { topic: text() },
 *   response: { header: { wasPaused: flag(false) } },
 *   servedBy: 'master',
 *   retry: 'idempotent',
 *   permissions: [onTopic('topic', 'Update')],
 * });
 */
export function defineRequest<
  S extends HeaderShape = NoFields,
  B = undefined,
  RS extends HeaderShape = NoFields,
  RB = undefined,
  BIn = undefined,
  RBIn = undefined,
>(
  definition: Definition<S, B, RS, RB, BIn, RBIn>,
): RequestDeclaration<HeaderValues<S> & { readonly bname?: string | undefined }, B, HeaderValues<RS>, RB, BIn, RBIn> {
  const { code, name = NAMES.get(code) ?? String(code), permissions, longPollField, brokerNameInBody } = definition;
  const viaBroker = definition.servedBy !== 'namesrv' && definition.servedBy !== 'controller';
  const shape: HeaderShape = { ...definition.header };
  if (viaBroker) shape['bname'] ??= commonFields.bname;
  if (typeof permissions !== 'string') rejectUncheckedDefaults(name, shape, permissions);
  if (definition.nodesOnly) requireClusterPermission(name, permissions);

  const wireName = (key: string | undefined): string | undefined => key && (shape[key]?.wireName ?? key);
  const requestHeader = header(name, shape) as HeaderCodec<HeaderValues<S> & HeaderValues<typeof commonFields>>;
  const requestBody = definition.body ?? (noBody as BodyCodec<B, BIn>);
  const response = {
    header: header(`${name} response`, (definition.response?.header ?? {}) as RS),
    body: definition.response?.body ?? (noBody as BodyCodec<RB, RBIn>),
  };

  const bname = wireName('bname') as string;
  const topic = shape['topic'] && wireName('topic');
  const polling = { longPollField: wireName(longPollField) };

  const { audit, kind, nodesOnly } = definition;
  const isChange = audit !== undefined || (!nodesOnly && (kind === 'change' || onlyForChanges(permissions)));
  const describeChange = (request: RemotingCommand): ChangeDescription | undefined =>
    audit === undefined ? {} : audit(requestHeader.of(request), requestBody.of(request), request);

  return {
    ...definition,
    describeChange: isChange ? describeChange : undefined,
    name,
    header: requestHeader,
    body: requestBody,
    response,
    permissions:
      typeof permissions === 'string'
        ? permissions
        : permissions.map((one) => ({ ...one, source: wireName(one.source), retryOf: wireName(one.retryOf) })),
    ...polling,
    pollTimeOf: ({ extFields }) => pollTimeOf(polling, extFields),
    topicOf: ({ extFields }) => topic && extFields[topic]?.toString(),
    brokerNameOf: (request) =>
      (request.extFields[bname] ?? request.extFields['bname'])?.toString() ??
      (brokerNameInBody && request.body && brokerNameInBody(requestBody.of(request))),
    request: (values, body) =>
      frame(code, definition.header || values.bname ? requestHeader.encode(values) : undefined, requestBody, body),
    reply: (values, body) =>
      frame(
        ResponseCode.SUCCESS,
        definition.response?.header && response.header.encode(values),
        response.body,
        body,
        MAX_FRAME_BYTES,
      ),
  };
}

/**
 * Authorization reads the wire fields, so omitting such a field would give the handler a name that was never checked.
 */
function rejectUncheckedDefaults(name: string, shape: HeaderShape, permissions: readonly RequiredPermission[]): void {
  for (const { source, ifNamed } of permissions) {
    if (ifNamed && source !== undefined && shape[source]?.read(undefined)) {
      throw new RemotingError('BAD_DECLARATION', `${name}: the default value of ${source} would not be authorized`, {
        hint: 'remove the default or ifNamed',
      });
    }
  }
}

/** Handlers trust what a node reports, also about topics and groups that the permissions do not name. */
function requireClusterPermission(name: string, permissions: RequiredPermissions): void {
  if (permissions === 'super') return;
  if (permissions !== 'authenticated' && permissions.some(({ on }) => on === 'Cluster')) return;
  throw new RemotingError('BAD_DECLARATION', `${name}: only nodes send it, but an application's permissions allow it`, {
    hint: "require 'super', or a permission on the cluster",
  });
}

function frame<In>(
  code: number,
  fields: ExtFields | undefined,
  codec: BodyCodec<unknown, In>,
  value: In | undefined,
  maxBytes?: number,
): OutgoingRequest {
  const body = value === undefined ? undefined : codec.encode(value, maxBytes);
  if (fields === undefined) return body === undefined ? { code } : { code, body };
  return body === undefined ? { code, header: fields } : { code, header: fields, body };
}
