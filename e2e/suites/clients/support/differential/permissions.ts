import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { actionNames } from '@batonmq/auth';
import { resourceNames, type RequestDeclaration } from '@batonmq/protocol';
import { encodeFrame, type OutgoingRequest } from '@batonmq/remoting';
import { ACCESS_KEY, commandOf } from '@batonmq/remoting/internals';
import { javaClassPath, javaFlags } from '../../../../harness/java-programs';
import { E2E_ROOT } from '../../../../harness/paths';
import { mustRun } from '../../../../harness/run-command';
import { clusterName, steps, stepsWithoutFields, type Responses } from './steps';

/** `Topic:Orders Get|Sub` for each resource. */
function requiredBy({ permissions }: RequestDeclaration, request: OutgoingRequest): string[] {
  if (typeof permissions === 'string') return [permissions];
  return permissions.flatMap(({ on, oneOf, source, split }) => {
    const names =
      source === undefined ? [on === 'Cluster' ? clusterName : '*'] : resourceNames(commandOf(request), source, split);
    return names.map((name) => `${on}:${name} ${actionNames(oneOf).sort().join('|')}`);
  });
}

/**
 * Asks RocketMQ's authorization code what each step requires. Steps for which it has no rule are left out, and so
 * are those that it denies because they have no fields.
 * @returns by step, both requirements
 */
export async function requiredPermissions(
  responses: Responses,
  directory: string,
): Promise<{ name: string; java: string; ours: string }[]> {
  const cases = steps
    .filter(({ name, type }) => name === type.name)
    .map((step) => ({ ...step, sent: step.request(responses) }));
  const input = join(directory, 'requests.txt');
  const frames = cases.map(({ sent }) => {
    const chunks: Buffer[] = [];
    encodeFrame(
      { ...sent, header: { ...sent.header, [ACCESS_KEY]: 'ann' }, opaque: 0, flag: 0 },
      (bytes) => void chunks.push(bytes),
    );
    return Buffer.concat(chunks).subarray(4).toString('base64');
  });
  writeFileSync(input, frames.join('\n'));
  const output = join(directory, 'permissions.txt');
  const program = join(E2E_ROOT, 'programs/java', 'server-5.5.1', 'RequiredPermissions.java');
  await mustRun(
    'java',
    [...javaFlags(directory), '-cp', await javaClassPath('server-5.5.1'), program, clusterName, input, output],
    { limitMs: 300_000 },
  );
  const lines = readFileSync(output, 'utf8').split('\n');
  return cases
    .map(({ name, type, sent }, at) => ({ name, java: lines[at]!, ours: requiredBy(type, sent).sort().join(', ') }))
    .filter(({ java }) => java !== '')
    .filter(({ name, java }) => !(stepsWithoutFields.has(name) && java.startsWith('denied: ')));
}
