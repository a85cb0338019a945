import { standardRequests, textBody, Action } from '@batonmq/protocol';
import { configurationBody, noBody } from '../../../packages/protocol/dist/bodies/codecs.js';
import * as unsupportedRequests from '../../../packages/protocol/dist/requests/unsupported.js';
import { code, page, table } from './markdown.mjs';

/** By `servedBy`: the title and introduction of a section. */
const SERVERS = {
  master: ['Master', 'Slaves, and the supervisor of a restarting broker, forward these requests to the master.'],
  replica: ['Any replica', 'The supervisor of a restarting broker forwards these requests.'],
  broker: ['The addressed broker', 'These requests are never forwarded, and a slave may reject them.'],
  'all-brokers': ['All replica groups', 'A proxy sends these requests to every replica group.'],
  namesrv: ['Name server'],
  controller: ['Controller'],
  container: [
    'Broker container',
    'A container also serves GET_BROKER_CONFIG and UPDATE_BROKER_CONFIG, for its own keys.',
  ],
  client: ['Client', 'Brokers send these requests over the connection that a client has opened.'],
};

/** Every request, from its declaration in @batonmq/protocol. */
export function requestReference() {
  const unsupported = new Set(Object.values(unsupportedRequests));
  const all = [...standardRequests.values()].sort((a, b) => a.code - b.code);
  const served = all.filter((request) => !unsupported.has(request));
  const unknown = served.find(({ servedBy }) => !(servedBy in SERVERS));
  if (unknown) throw new Error(`${unknown.name}: SERVERS has no section for "${unknown.servedBy}"`);
  return page(
    '---\nsearch: false\n---',
    '# Remoting requests',
    'Generated from the declarations of [@batonmq/protocol](/packages/protocol/index.html#declaring-a-request), and grouped by the node that serves them. Fields have their wire names. A request to a broker may also name its replica group in `bname`.',
    "The retry rule says whether a request may be repeated after an unknown outcome. Permissions apply with [access control](/operations/access-control.html). [RocketMQ's protocols](/protocol/index.html) describes the behaviour and the bodies.",
    Object.entries(SERVERS).map(([server, [title, introduction]]) => [
      `## ${title}`,
      introduction,
      served.filter(({ servedBy }) => servedBy === server).map(describe),
    ]),
    '## Not served',
    'These requests are declared only so that a proxy in front of Java brokers can authorize them.',
    table(
      ['Code', 'Name', 'Permissions'],
      all.filter((request) => unsupported.has(request)).map((one) => [one.code, code(one.name), permissionsOf(one)]),
    ),
  );
}

function describe(request) {
  const facts = {
    Header: fieldsOf(request.header),
    Body: bodyOf(request.body),
    'Response header': fieldsOf(request.response.header),
    'Response body': bodyOf(request.response.body),
    Retry: request.retry,
    Permissions: permissionsOf(request),
  };
  const items = Object.entries(facts).flatMap(([name, value]) => (value ? [`- **${name}:** ${value}`] : []));
  return [`### ${request.name} (${request.code})`, items.join('\n')];
}

/** Written as in TypeScript: `topic: string`, `tag?: string`, `flag: number = 0`. */
const fieldsOf = ({ shape }) =>
  Object.entries(shape)
    .filter(([key]) => key !== 'bname')
    .map(([key, { read, optional, wireName = key }]) => {
      const fallback = read(undefined);
      const type = typeof read('1') + (fallback === undefined ? '' : ` = ${JSON.stringify(fallback)}`);
      return code(`${wireName}${optional ? '?' : ''}: ${type}`) + (wireName === key ? '' : ` (${key})`);
    })
    .join(', ');

function bodyOf(codec) {
  if (codec === noBody) return undefined;
  if (codec === textBody || codec === configurationBody) return 'text';
  return codec.opaque ? 'bytes' : 'JSON';
}

function permissionsOf({ permissions }) {
  if (permissions === 'super') return 'super users only';
  if (permissions === 'authenticated') return 'any authenticated user';
  return permissions
    .map(({ on, oneOf, source, ifNamed, except }) => {
      const actions = Object.keys(Action).filter((action) => Action[action] & oneOf);
      const type = on.toLowerCase();
      const resource = source ? `the ${type} in ${code(source)}` : on === 'Cluster' ? 'the cluster' : `all ${type}s`;
      return `${actions.join(' or ')} on ${resource}${ifNamed ? ', if named' : ''}${except ? `, except ${code(except)}` : ''}`;
    })
    .join('; ');
}
