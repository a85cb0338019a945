import { standardRequests, type RequiredPermission } from '@batonmq/protocol';
import { writeJson } from '@batonmq/remoting';
import { actionNames } from './action';

const THING = 'thing';

/** `{ mqSet: [{ topic: 'thing' }] }` for `mqSet[]`, `topic`. */
const nested = ([step = '', ...rest]: readonly string[]): object => {
  const inner = rest.length === 0 ? THING : nested(rest);
  return step.endsWith('[]') ? { [step.slice(0, -2)]: [inner] } : { [step]: inner };
};

function merge(one: Record<string, unknown>, other: object): Record<string, unknown> {
  const all = { ...one };
  for (const [key, value] of Object.entries(other)) {
    const known = all[key];
    if (Array.isArray(known)) all[key] = [merge(known[0] as Record<string, unknown>, (value as object[])[0] as object)];
    else all[key] = typeof known === 'object' ? merge(known as Record<string, unknown>, value as object) : value;
  }
  return all;
}

const permissionsOf = (code: number): readonly RequiredPermission[] => {
  const needs = standardRequests.get(code)?.permissions ?? [];
  return typeof needs === 'string' ? [] : needs;
};

/** An unsigned request built by `exampleRequest`. The body, if any, is JSON. */
export interface ExampleRequest {
  readonly code: number;
  readonly header: Record<string, string>;
  readonly body?: Buffer;
}

/** Builds a request with the name `thing` in every field that authorization reads. For testing policies. */
export function exampleRequest(code: number): ExampleRequest {
  const paths = permissionsOf(code).flatMap(({ source }) => (source === undefined ? [] : [source.split('.')]));
  const { body, ...header } = paths.map(nested).reduce<Record<string, unknown>>(merge, {});
  return { code, header: header as Record<string, string>, ...(body === undefined ? {} : { body: writeJson(body) }) };
}

/**
 * Builds the minimal AUTH_CREATE_ACL body that allows `exampleRequest(code)`.
 * @returns undefined if the request needs no policy, or no policy can allow it
 */
export function examplePolicies(code: number, clusterName: string): object | undefined {
  const actions = new Map<string, (string | undefined)[]>();
  for (const { on, oneOf, source } of permissionsOf(code)) {
    const all = on === 'Cluster' ? clusterName : '*';
    const resource = `${on}:${source === undefined ? all : THING}`;
    actions.getOrInsert(resource, []).push(actionNames(oneOf & -oneOf)[0]);
  }
  if (actions.size === 0) return undefined;
  const entries = [...actions].map(([resource, list]) => ({ resource, actions: list, decision: 'Allow' }));
  return { policies: [{ entries }] };
}
