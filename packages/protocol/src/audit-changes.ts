import type { Logger } from '@batonmq/host';
import { ResponseCode, type RemotingCommand, type RequestInterceptor } from '@batonmq/remoting';
import { whenAnswered } from '@batonmq/remoting/internals';
import { standardRequests, type RequestCatalog } from './catalog';
import type { ChangeDescription, RequestDeclaration } from './define-request';
import { ForwardingHeader } from './forwarding';
import { resourceNames } from './permissions';

/** Of one field of a record, whose content the client chooses. */
const MAX_CHARACTERS = 32 * 1024;
const RESULTS = new Map<number, string>(Object.entries(ResponseCode).map(([name, code]) => [code, name]));

const shortened = (text: string): string =>
  text.length <= MAX_CHARACTERS ? text : `${text.slice(0, MAX_CHARACTERS)}... (${text.length} characters)`;

/**
 * Writes one audit record for each administrative change, when it is answered (docs/operations/access-control.md,
 * "Audit log"). Add it as the last interceptor: a request that is forwarded then gets its record only on the node that
 * serves it.
 */
export function auditChanges(log: Logger, catalog: RequestCatalog = standardRequests): RequestInterceptor {
  return (request, peer) => {
    const type = catalog.get(request.code);
    const change = type?.describeChange && describe(type, request);
    if (type === undefined || change === undefined) return undefined;
    // Any sender can add this field, so it never takes the place of the connection's address.
    const client = ForwardingHeader.field(request, 'bornAt');
    const record = {
      user: request.author?.user,
      from: peer.remote,
      forwardedFor: client && shortened(client),
      action: type.name,
      ...change,
    };
    // The remark of a response is left out, because it can quote a rejected value.
    whenAnswered(request, ({ code }) => {
      const audit = code === ResponseCode.SUCCESS ? 'changed' : 'failed';
      log.info({ audit, ...record, result: RESULTS.get(code) ?? String(code) }, 'administrative change');
    });
    return undefined;
  };
}

function describe(type: RequestDeclaration, request: RemotingCommand): ChangeDescription | undefined {
  try {
    const change = type.describeChange?.(request);
    if (change === undefined) return undefined;
    const json = JSON.stringify(change.details ?? {});
    return {
      resource: shortened(change.resource ?? namedResources(type, request)),
      details: json.length <= MAX_CHARACTERS ? change.details : { start: shortened(json) },
    };
  } catch {
    // The handler decodes the request too, and reports what is wrong with it.
    return { resource: 'unknown' };
  }
}

function namedResources({ permissions }: RequestDeclaration, request: RemotingCommand): string {
  const names = (typeof permissions === 'string' ? [] : permissions).flatMap(({ on, source, split }) =>
    source === undefined ? [] : resourceNames(request, source, split).map((name) => `${on}:${name}`),
  );
  return names.join(',') || 'Cluster';
}
