import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { examplePolicies, exampleRequest } from '@batonmq/auth';
import { LocalCluster } from 'batonmq';
import { nodeHost, silentLog } from '@batonmq/host';
import { messagingService } from '@batonmq/proxy';
import { RemotingClient, RequestCode, ResponseCode, signWith, type Credentials } from '@batonmq/remoting';
import { grpcCall } from '../../harness/grpc-calls';
import { E2E_ROOT, removeTemporaryDirectory, temporaryDirectory } from '../../harness/paths';

/**
 * Sends every request code to every service, as authorized and unauthorized users, and compares the results with
 * docs/operations/required-permissions.md. `npm run fix` sets REWRITE=1, which rewrites that page.
 */
const PAGE = join(E2E_ROOT, '../docs/operations/required-permissions.md');
/** Name servers serve all clusters, so a permission on one cluster is not enough. */
const CLUSTER = '*';
const LIMIT_MS = 600_000;
const inner = { accessKey: 'cluster', secretKey: 'cluster-secret' };
const poor = { accessKey: 'poor', secretKey: 'poor-secret' };
const host = nodeHost(silentLog);

const codes = Object.entries(RequestCode).sort(([, one], [, other]) => one - other);
/** Requests that would affect later ones. */
const LAST: readonly number[] = [RequestCode.TRANSFER_MASTERSHIP, RequestCode.CONTROLLER_RESTORE_STATE];

let directory: string;
let cluster: LocalCluster;
const clients = new Map<string, RemotingClient>();

beforeAll(async () => {
  directory = await temporaryDirectory('every-request');
  const keys = {
    authenticationEnabled: 'true',
    authorizationEnabled: 'true',
    innerClientAuthenticationCredentials: JSON.stringify(inner),
  };
  cluster = new LocalCluster({
    directory,
    nameServers: 1,
    brokers: 1,
    credentials: inner,
    namesrvProperties: keys,
    brokerProperties: keys,
    proxy: true,
    proxyProperties: keys,
  });
  await cluster.start();
}, LIMIT_MS);

afterAll(async () => {
  await Promise.all([...clients.values()].map((client) => client.stop()));
  await cluster?.stop();
  await removeTemporaryDirectory(directory);
}, LIMIT_MS);

async function invoke(address: string, request: ReturnType<typeof exampleRequest>, who?: Credentials): Promise<number> {
  const key = `${who?.accessKey} ${who?.secretKey}`;
  const client = clients.get(key) ?? new RemotingClient(host, { sign: who && signWith(host.checksums, who) });
  clients.set(key, client);
  return (await client.invoke(address, request, 60_000)).code;
}

async function createUser(address: string, { accessKey, secretKey }: Credentials, policies?: object): Promise<void> {
  const send = async (code: number, header: Record<string, string>, body: object): Promise<void> =>
    expect(await invoke(address, { code, header, body: Buffer.from(JSON.stringify(body)) }, inner)).toBe(0);
  const user = { username: accessKey, password: secretKey, userType: 'Normal' };
  await send(RequestCode.AUTH_CREATE_USER, { username: accessKey }, user);
  if (policies !== undefined) await send(RequestCode.AUTH_CREATE_ACL, { subject: `User:${accessKey}` }, policies);
}

/** Makes each call with increasing permissions until it is allowed. */
async function callRows(broker: string, endpoint: string): Promise<string[]> {
  const users = new Map([['any user', poor]]);
  for (const permissions of [['Topic: Pub'], ['Topic: Sub'], ['Group: Sub'], ['Topic: Sub', 'Group: Sub']]) {
    const entries = permissions
      .map((right) => right.split(': '))
      .map(([type, action]) => ({ resource: `${type}:called`, actions: [action], decision: 'Allow' }));
    const user = { accessKey: `caller${users.size}`, secretKey: 'caller-secret' };
    await createUser(broker, user, { policies: [{ entries }] });
    users.set(permissions.join(' and '), user);
  }
  const topic = { name: 'called' };
  const group = { name: 'called' };
  const naming = { topic, group, messageQueue: { topic }, messages: [{ topic }] };
  const calls: (readonly [string, object])[] = [
    ['Telemetry of a producer', { settings: { publishing: { topics: [topic] } } }],
    ['Telemetry of a consumer', { settings: { subscription: { group, subscriptions: [{ topic }] } } }],
    ...Object.keys(messagingService).flatMap((name) => (name === 'Telemetry' ? [] : [[name, naming] as const])),
  ];
  const rows: string[] = [];
  for (const [name, request] of calls) {
    const call = (who?: Credentials) => grpcCall(endpoint, name.replace(/ .*/, ''), request, who);
    if (/implement/i.test(String(await call(inner)))) continue;
    expect([name, await call(), await call({ ...poor, secretKey: 'guessed' })]).toEqual([name, 40100, 40100]);
    const enough: string[] = [];
    for (const [permissions, user] of users) {
      if (enough.some((less) => less === 'any user' || permissions.includes(less))) continue;
      if (!/^40[13]00$|no permission/.test(String(await call(user)))) enough.push(permissions);
    }
    rows.push(`| ${name} | ${enough.join(' or ')} |`);
  }
  return rows;
}

it(
  'every service allows each request only to authorized users',
  async () => {
    const { address: broker } = await cluster.masterNode();
    const [ip = '', port] = broker.split(':');
    const endpoint = cluster.grpcEndpoint ?? '';
    const services: readonly (readonly [string, string])[] = [
      ['broker', broker],
      ['its fast port', `${ip}:${Number(port) - 2}`],
      ['name server', cluster.namesrvAddress],
      ['controller', cluster.controllerAddress],
      ['proxy, port 8080', endpoint.replace(/\d+$/, (grpcPort) => String(Number(grpcPort) + 1))],
    ];
    await createUser(broker, poor);
    /** One user for each required set of permissions. */
    const rich = new Map<string, Credentials>();
    for (const [, code] of codes) {
      const policies = examplePolicies(code, CLUSTER);
      const key = JSON.stringify(policies);
      if (policies === undefined || rich.has(key)) continue;
      const user = { accessKey: `rich${rich.size}`, secretKey: 'rich-secret' };
      rich.set(key, user);
      await createUser(broker, user, policies);
    }
    const calls = await callRows(broker, endpoint);
    const wrong: string[] = [];
    const cells = new Map<number, string[]>();
    async function fillRow([name, code]: readonly [string, number]): Promise<void> {
      const request = exampleRequest(code);
      const allowed = rich.get(JSON.stringify(examplePolicies(code, CLUSTER)));
      const row: string[] = [];
      for (const [service, address] of services) {
        const isServed = async (who?: Credentials): Promise<boolean> => {
          const response = await invoke(address, request, who);
          return response !== ResponseCode.NO_PERMISSION && response !== ResponseCode.REQUEST_CODE_NOT_SUPPORTED;
        };
        if (await isServed()) wrong.push(`${service} serves ${name} without a signature`);
        if (await isServed({ ...poor, secretKey: 'guessed' })) wrong.push(`${service} serves ${name} unsigned`);
        if (await isServed(poor)) row.push('any user');
        else if (allowed !== undefined && (await isServed(allowed))) row.push('with the right');
        else row.push((await isServed(inner)) ? 'a Super' : '');
      }
      cells.set(code, row);
    }
    // Name servers and proxies delay a denial while they fetch the users again, so these wait side by side.
    await Promise.all(codes.filter(([, code]) => !LAST.includes(code)).map(fillRow));
    for (const entry of codes.filter(([, code]) => LAST.includes(code))) await fillRow(entry);
    expect(wrong).toEqual([]);

    const namesByRow = new Map<string, string[]>();
    for (const [name, code] of codes) {
      const row = cells.get(code) ?? [];
      if (row.every((cell) => cell === '')) continue;
      const text = row.join(' | ');
      namesByRow.set(text, [...(namesByRow.get(text) ?? []), name]);
    }
    const rows = [...namesByRow].map(([text, names]) => `| ${text} | ${names.join(', ')} |`);
    const page = `<!-- Written by npm run fix, with the suite security/request-permissions -->

# Required permissions by service

With \`authenticationEnabled\` and \`authorizationEnabled\`. Every request needs a valid signature. An empty cell means that the
service does not handle the request. See [the permission definitions](../operations/access-control-details.md#what-each-request-needs).

<!-- oxfmt-ignore-start -->
| ${services.map(([service]) => service).join(' | ')} | requests |
|${' --- |'.repeat(1 + services.length)}
${rows.join('\n')}
<!-- oxfmt-ignore-end -->

## Calls of 5.x clients

<!-- oxfmt-ignore-start -->
| call | minimum permissions |
| --- | --- |
${calls.join('\n')}
<!-- oxfmt-ignore-end -->
`;
    if (process.env['REWRITE'] === '1') writeFileSync(PAGE, page);
    expect(readFileSync(PAGE, 'utf8')).toBe(page);
  },
  LIMIT_MS,
);
