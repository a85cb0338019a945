import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { readConfig } from '@batonmq/config';
import { tieredKeys } from '../keys';
import { S3ObjectStore } from './s3-object-store';

it.each([
  [403, 'SecondLevelDomainForbidden', 'TIERED_DENIED', 'objectStorePathStyle=false'],
  [403, 'PathStyleDomainForbidden', 'TIERED_DENIED', 'objectStorePathStyle=false'],
  [403, 'AccessDenied', 'TIERED_DENIED', 'objectStoreAccessKey'],
  [400, 'AuthorizationHeaderMalformed', 'TIERED_DENIED', 'objectStoreRegion'],
  [400, 'InvalidRequest', 'TIERED_DENIED', 'Object Lock'],
  [400, 'IncompleteBody', 'TIERED_UNAVAILABLE', 'IncompleteBody'],
  [409, 'OperationAborted', 'TIERED_UNAVAILABLE', 'OperationAborted'],
])('reports %i %s as %s, and names %s', async (status, name, code, text) => {
  const server = createServer((_, response) => response.writeHead(status).end(`<Error><Code>${name}</Code></Error>`));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const keys = {
    objectStoreEndpoint: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    objectStoreBucket: 'batonmq',
    objectStoreAccessKey: 'broker',
    objectStoreSecretKey: 'secret',
  };
  const store = new S3ObjectStore(readConfig(tieredKeys, new Map(Object.entries(keys)), 'the spec').values);
  try {
    const upload = store.put('a', Buffer.from('b'), new AbortController().signal);
    await expect(upload).rejects.toMatchObject({ code, message: expect.stringContaining(text) });
  } finally {
    store.close();
    server.close();
  }
});
