import { nodeHost, silentLog } from '@batonmq/host';
import { RemotingServer, RequestCode, ResponseCode } from '@batonmq/remoting';
import { RequestSigner } from '@batonmq/remoting/internals';
import { isSafeToStop } from './is-safe-to-stop';

it('signs each request only for its code and address', async () => {
  const host = nodeHost(silentLog);
  const signer = new RequestSigner(host.checksums);
  const secret = Buffer.from('secret');
  const verdicts: string[] = [];
  const server = new RemotingServer(host, { host: '127.0.0.1', port: 0 });
  server.handle(RequestCode.GET_BROKER_CONFIG, (request) => {
    verdicts.push(signer.verify(secret, request, (target) => target === address));
    verdicts.push(signer.verify(secret, request, () => false));
    verdicts.push(signer.verify(secret, { ...request, code: RequestCode.AUTH_LIST_USER }, () => true));
    return { code: ResponseCode.SYSTEM_ERROR };
  });
  await server.start();
  const address = `127.0.0.1:${server.port}`;
  const access = {
    authenticationEnabled: true,
    authorizationEnabled: true,
    innerClientAuthenticationCredentials: '{"accessKey":"cluster","secretKey":"secret"}',
  };
  await isSafeToStop(host, { addresses: [address], access })();
  await server.stop();
  expect(verdicts).toEqual(['valid', 'misdirected', 'wrong']);
}, 120_000);
