import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { accessOf, environmentOf } from './access';

it('takes TLS from JAVA_OPT and credentials from tools.yml, unless flags give others', async () => {
  const home = mkdtempSync(join(tmpdir(), 'mqadmin-access-'));
  mkdirSync(join(home, 'conf'));
  writeFileSync(join(home, 'conf/tools.yml'), 'accessKey: admin\nsecretKey: 01234\n');
  const environment = await environmentOf({
    ROCKETMQ_HOME: home,
    JAVA_OPT: '-Dtls.enable=true -Dtls.client.authServer=true',
  });
  expect(await accessOf({}, environment)).toMatchObject({
    credentials: { accessKey: 'admin', secretKey: '01234' },
    tls: { rejectUnauthorized: true },
  });
  const credentials = { accessKey: 'a', secretKey: 'b' };
  expect(await accessOf(credentials, environment)).toMatchObject({ credentials });
  rmSync(home, { recursive: true });
});
