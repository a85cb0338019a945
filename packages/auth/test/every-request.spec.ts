import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { nodeHost, silentLog } from '@batonmq/host';
import { standardRequests, type RequestDeclaration, type RequiredPermission } from '@batonmq/protocol';
import { RemotingClient, RemotingServer, RequestCode, signWith } from '@batonmq/remoting';
import { AccessInterceptor, Directory, readAuthSettings } from '../src';
import { actionNames } from '../src/action';
import { examplePolicies, exampleRequest } from '../src/example-request';
import { readPolicies } from '../src/acl-json';

const DOCS = join(__dirname, '../../../docs');
const START = '<!-- Written by npm run fix, with test/every-request.spec.ts of packages/auth -->\n\n';

const placeOf = ({ source = 'all' }: RequiredPermission): string => source.replace('body.', '');
const needText = (need: RequiredPermission): string =>
  `${need.on} ${placeOf(need) === 'all' && need.on === 'Cluster' ? 'own' : `\`${placeOf(need)}\``}: ${actionNames(need.oneOf).join(' or ')}`;

const inChinese = (row: string): string =>
  row
    .replace('a signature', '有效的签名')
    .replace('a Super', '超级用户')
    .replaceAll('Cluster own', '本集群')
    .replaceAll(' or ', ' 或 ');

/** Compares the table at the end of a page with these rows, or replaces it if REWRITE is 1. */
function checkTable(page: string, head: string, rows: readonly string[]): void {
  const path = join(DOCS, page);
  const table = `${START}<!-- oxfmt-ignore-start -->\n${head}\n|${' --- |'.repeat(2)}\n${rows.join('\n')}\n<!-- oxfmt-ignore-end -->\n`;
  const written = readFileSync(path, 'utf8');
  const current = `${written.slice(0, written.indexOf(START))}${table}`;
  if (process.env['REWRITE'] === '1') writeFileSync(path, current);
  else expect(written).toBe(current);
}

it('denies each request to exactly the unauthorized users, as the guide says (else: npm run fix)', async () => {
  const host = nodeHost(silentLog);
  const users = new Directory();
  users.createUser('poor', { password: 'p' });
  users.createUser('root', { password: 'p', userType: 'Super' });
  const settings = readAuthSettings({ authenticationEnabled: true, authorizationEnabled: true });
  const server = new RemotingServer(host, { host: '127.0.0.1', port: 0 });
  server.router.intercept(new AccessInterceptor(host, users, { ...settings, clusterName: 'main' }).check);
  server.handleDefault(() => ({ code: 0 }));
  await server.start();
  const client = new RemotingClient(host);
  const requestsByNeed = new Map<string, string[]>();
  const wrong: string[] = [];
  for (const [name, code] of Object.entries(RequestCode).sort(([, a], [, b]) => a - b)) {
    const needs = standardRequests.get(code)?.permissions as RequestDeclaration['permissions'];
    users.deleteUser('rich');
    users.createUser('rich', { password: 'p' });
    const policies = examplePolicies(code, 'main');
    if (policies !== undefined) users.addPolicies('rich', readPolicies(policies));
    const invoke = async (accessKey?: string, secretKey = 'p'): Promise<string> => {
      client.signWith(accessKey === undefined ? undefined : signWith(host.checksums, { accessKey, secretKey }));
      const response = await client.invoke(`127.0.0.1:${server.port}`, exampleRequest(code), 30_000);
      return response.code === 0 ? 'yes' : 'no';
    };
    const found = [
      await invoke(),
      await invoke('rich', 'other'),
      await invoke('poor'),
      await invoke('rich'),
      await invoke('root'),
    ];
    const expected = ['no', 'no', needs === 'authenticated' ? 'yes' : 'no', needs === 'super' ? 'no' : 'yes', 'yes'];
    if (found.join() !== expected.join()) wrong.push(`${name}: ${found.join()}, expected ${expected.join()}`);
    const text =
      typeof needs === 'string'
        ? { authenticated: 'a signature', super: 'a Super' }[needs]
        : needs.map(needText).join('; ');
    requestsByNeed.set(text, [...(requestsByNeed.get(text) ?? []), name]);
  }
  await client.stop();
  await server.stop();
  expect(wrong).toEqual([]);

  const rows = Array.from(requestsByNeed, ([need, names]) => `| ${names.join(', ')} | ${need} |`);
  checkTable('operations/access-control-details.md', '| requests | need |', rows);
  checkTable('zh/operations/access-control-details.md', '| 请求 | 所需权限 |', rows.map(inChinese));
});
