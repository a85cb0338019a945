import { ResponseCode, readJson, writeJson, type OutgoingRequest, type RemotingClient } from '@batonmq/remoting';
import { eventually } from '../../../../harness/deadline';
import { clientSteps, type Responses, type Step } from './steps';

/** RocketMQ leaves some incomplete requests without a response. */
const TIMEOUT_MS = 20_000;
const SERVED: readonly number[] = [ResponseCode.SUCCESS, ResponseCode.PULL_NOT_FOUND, ResponseCode.POLLING_TIMEOUT];

/** Whether a request was served, by `<step>.<the field that was left out>`. */
export type Omissions = ReadonlyMap<string, boolean>;

/** Copies of a JSON value that each lack one member, by the member's path. Of a list, only the first item changes. */
function* withoutEachMember(json: unknown, path: string): Generator<[path: string, json: unknown]> {
  if (Array.isArray(json)) {
    for (const [inner, first] of withoutEachMember(json[0], `${path}[]`)) yield [inner, [first, ...json.slice(1)]];
  } else if (typeof json === 'object' && json !== null) {
    for (const [name, value] of Object.entries(json)) {
      yield [`${path}.${name}`, { ...json, [name]: undefined }];
      for (const [inner, rest] of withoutEachMember(value, `${path}.${name}`)) yield [inner, { ...json, [name]: rest }];
    }
  }
}

function* withoutEachField({ type }: Step, request: OutgoingRequest): Generator<[field: string, OutgoingRequest]> {
  for (const [name, value] of Object.entries(request.header ?? {})) {
    if (value !== undefined) yield [name, { ...request, header: { ...request.header, [name]: undefined } }];
  }
  if (type.body.opaque || !Buffer.isBuffer(request.body)) return;
  for (const [path, json] of withoutEachMember(readJson(request.body), 'body')) {
    yield [path, { ...request, body: writeJson(json) }];
  }
}

/** Sends each request of producers and consumers again, and then without each of its fields in turn. */
export async function recordOmissions(
  client: RemotingClient,
  addresses: Readonly<Record<Step['to'], string>>,
  earlier: Responses,
): Promise<Omissions> {
  const omissions = new Map<string, boolean>();
  for (const step of clientSteps) {
    const isServed = (request: OutgoingRequest): Promise<boolean> =>
      client.invoke(addresses[step.to], request, TIMEOUT_MS).then(
        ({ code }) => SERVED.includes(code),
        () => false,
      );

    // If the complete request failed, its copies would show nothing. A pull first gets a pending offset reset.
    const complete = step.request(earlier);
    await eventually(TIMEOUT_MS, `the complete ${step.name}`, () => isServed(complete));
    for (const [field, request] of withoutEachField(step, complete)) {
      omissions.set(`${step.name}.${field}`, await isServed(request));
    }
  }
  return omissions;
}

/** The fields that only BatonMQ requires. */
export const onlyRequiredByUs = (java: Omissions, ours: Omissions): string[] =>
  [...java.keys()].filter((field) => java.get(field) === true && ours.get(field) !== true).sort();
