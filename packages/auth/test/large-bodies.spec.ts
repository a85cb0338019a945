import { nodeHost, silentLog } from '@batonmq/host';
import { RemotingClient, RemotingServer, RequestCode, RequestRouter, signWith } from '@batonmq/remoting';
import { LargeBodyParser } from '@batonmq/remoting/internals';
import { AccessInterceptor, Directory, readAuthSettings } from '../src';

it.each(['main', 'fast'])(
  'the %s port parses a large body only for a sender who may send the request',
  async (port) => {
    const host = nodeHost(silentLog);
    const users = new Directory();
    users.createUser('shop', { password: 'p' });
    users.createUser('root', { password: 'p', userType: 'Super' });
    const router = new RequestRouter();
    router.intercept(
      new AccessInterceptor(host, users, readAuthSettings({ authenticationEnabled: true, authorizationEnabled: true }))
        .check,
    );
    router.handleDefault(() => ({ code: 0 }));
    const largeBodyParser = new LargeBodyParser(host);
    const read = jest.spyOn(largeBodyParser, 'read');
    const options = { host: '127.0.0.1', port: 0, largeBodyParser };
    const server = new RemotingServer(
      host,
      options,
      port === 'main' ? router : router.withInterceptor(() => undefined),
    );
    await server.start();
    const client = new RemotingClient(host);
    const invoke = async (code: number, accessKey?: string, secretKey = 'p') => {
      read.mockClear();
      client.signWith(accessKey === undefined ? undefined : signWith(host.checksums, { accessKey, secretKey }));
      const response = await client.invoke(
        `127.0.0.1:${server.port}`,
        { code, body: Buffer.from(`{${' '.repeat(100_000)}}`) },
        30_000,
      );
      return { code: response.code, parses: read.mock.calls.length };
    };
    try {
      expect(await invoke(RequestCode.REGISTER_BROKER, 'root')).toEqual({ code: 0, parses: 1 });
      expect(await invoke(RequestCode.HEART_BEAT, 'shop')).toEqual({ code: 0, parses: 1 });
      expect(await invoke(RequestCode.HEART_BEAT)).toEqual({ code: 16, parses: 0 });
      expect(await invoke(RequestCode.REGISTER_BROKER, 'root', 'guessed')).toEqual({ code: 16, parses: 0 });
      expect(await invoke(RequestCode.REGISTER_BROKER, 'shop')).toEqual({ code: 16, parses: 0 });
    } finally {
      await client.stop();
      await server.stop();
    }
  },
);
