import { nodeChecksums } from '@batonmq/host';
import type { RemotingCommand } from './command';
import { RequestSigner, type Credentials } from './signature';

const credentials: Credentials = { accessKey: 'rocketmq2', secretKey: '12345678' };
const secret = Buffer.from(credentials.secretKey);

const send = {
  code: 310,
  header: {
    ...{ n: 'broker-a', a: 'PG', b: 'TopicTest', c: 'TBW102', d: '4', e: '1', f: '0', g: '1700000000000', h: '0' },
    ...{ i: 'UNIQ_KEY\x01AC\x02TAGS\x01TagA\x02', j: '0', k: 'false', m: 'false' },
  },
  body: Buffer.from('hello'),
};

const received = (code: number, extFields: RemotingCommand['extFields'], body?: Buffer, version = 479) => ({
  ...{ code, extFields, body, version },
});

describe('RequestSigner', () => {
  const signer = new RequestSigner(nodeChecksums);

  it('signs as the Java client does', () => {
    // Both values were produced by Java's AclClientRPCHook.
    expect(signer.sign(credentials, send).header).toEqual({
      ...send.header,
      AccessKey: 'rocketmq2',
      Signature: 'N3Fhm5We+QicV+fY4V5kV1kpx+8=',
    });
    expect(signer.sign(credentials, { code: 105, header: { topic: 'TopicTest' } }).header).toMatchObject({
      Signature: 'GeeGoP9mRvDhoVp4PD5omX0prgE=',
    });
  });

  it('signs a typed value as its text', () => {
    const { header } = signer.sign(credentials, { code: 1, header: { a: 1, b: 2, c: false } });
    expect(signer.expected(secret, received(1, { ...header, a: '1', b: '2', c: 'false' }))).toBe(header['Signature']);
  });

  it('verifies exactly what was signed, in any field order', () => {
    const { header } = signer.sign(credentials, send);
    const turned = Object.fromEntries(Object.entries(header).reverse());
    for (const fields of [header, turned, header]) {
      expect(signer.expected(secret, received(310, fields, send.body))).toBe('N3Fhm5We+QicV+fY4V5kV1kpx+8=');
    }
    const changes = [
      received(310, { ...header, b: 'Other' }, send.body),
      received(310, { ...header, more: '1' }, send.body),
      received(310, header, Buffer.from('hellO')),
      received(310, header),
    ];
    for (const change of changes) expect(signer.expected(secret, change)).not.toBe(header['Signature']);
    expect(signer.expected(Buffer.from('1234567'), received(310, header, send.body))).not.toBe(header['Signature']);
  });

  it('replaces existing credentials', () => {
    const first = signer.sign({ ...credentials, securityToken: 'token' }, { code: 105, header: { topic: 'T' } });
    expect(first.header).toMatchObject({ SecurityToken: 'token' });
    const second = signer.sign({ accessKey: 'other', secretKey: 'secret' }, first);
    expect(second).toEqual(
      signer.sign({ accessKey: 'other', secretKey: 'secret' }, { code: 105, header: { topic: 'T' } }),
    );
  });

  it('leaves out what clients up to 4.9.3 add after signing', () => {
    const fields = { AccessKey: 'rocketmq2', topic: 'TopicTest' };
    const later = { ...fields, _UNIQUE_KEY_QUERY: 'true' };
    expect(signer.expected(secret, received(105, later, undefined, 399))).toBe('GeeGoP9mRvDhoVp4PD5omX0prgE=');
    expect(signer.expected(secret, received(105, later, undefined, 400))).not.toBe('GeeGoP9mRvDhoVp4PD5omX0prgE=');
  });
});
