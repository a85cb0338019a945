import { nodeChecksums } from '@batonmq/host/internals';
import { heapBytes } from '../test/heap-bytes';
import type { ExtFields, RemotingCommand } from './command';
import { commandOf } from './relay';
import { RequestSigner, accessKeyOf, isSignedByNode, signAsNode, signWith, type Credentials } from './signature';

const credentials: Credentials = { accessKey: 'rocketmq2', secretKey: '12345678' };
const secret = Buffer.from(credentials.secretKey);

const send = {
  code: 310,
  header: {
    n: 'broker-a',
    a: 'PG',
    b: 'TopicTest',
    c: 'TBW102',
    d: '4',
    e: '1',
    f: '0',
    g: '1700000000000',
    h: '0',
    i: 'UNIQ_KEY\x01AC\x02TAGS\x01TagA\x02',
    j: '0',
    k: 'false',
    m: 'false',
  },
  body: Buffer.from('hello'),
};

const received = (code: number, extFields: RemotingCommand['extFields'], body?: Buffer, version = 479) => ({
  ...commandOf({ code }),
  extFields,
  body,
  version,
});

const signer = new RequestSigner(nodeChecksums);
const verify = (request: RemotingCommand, key = secret) => signer.verify(key, request, (address) => address === 'a:1');

describe('RequestSigner', () => {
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
    expect(verify(received(1, { ...header, a: '1', b: '2', c: 'false' }))).toBe('valid');
  });

  it('verifies exactly what was signed, in any field order', () => {
    const { header } = signer.sign(credentials, send);
    const turned = Object.fromEntries(Object.entries(header).reverse());
    for (const fields of [header, turned, header]) {
      expect(verify(received(310, fields, send.body))).toBe('valid');
    }
    const changes = [
      received(310, { ...header, b: 'Other' }, send.body),
      received(310, { ...header, more: '1' }, send.body),
      received(310, header, Buffer.from('hellO')),
      received(310, header),
    ];
    for (const change of changes) expect(verify(change)).toBe('wrong');
    expect(verify(received(310, header, send.body), Buffer.from('1234567'))).toBe('wrong');
  });

  it('replaces existing credentials', () => {
    const first = signer.sign({ ...credentials, securityToken: 'token' }, { code: 105, header: { topic: 'T' } });
    expect(first.header).toMatchObject({ SecurityToken: 'token' });
    const second = signer.sign({ accessKey: 'other', secretKey: 'secret' }, first);
    expect(second).toEqual(
      signer.sign({ accessKey: 'other', secretKey: 'secret' }, { code: 105, header: { topic: 'T' } }),
    );
  });

  it('covers every field of a header that has too many for the cache', () => {
    const fields = Object.fromEntries(Array.from({ length: 100 }, (_, index) => [`f${index}`, 'x']));
    const { header } = signer.sign(credentials, { code: 105, header: fields });
    expect(verify(received(105, header))).toBe('valid');
    for (const name of Object.keys(fields)) expect(verify(received(105, { ...header, [name]: 'y' }))).toBe('wrong');
  });

  it('leaves out a field named __proto__', () => {
    const { header } = signer.sign(credentials, { code: 105, header: JSON.parse('{"__proto__":"x"}') });
    expect(Object.keys(header).sort()).toEqual(['AccessKey', 'Signature']);
  });

  it('leaves out what clients up to 4.9.3 add after signing', () => {
    const fields = { AccessKey: 'rocketmq2', topic: 'TopicTest', Signature: 'GeeGoP9mRvDhoVp4PD5omX0prgE=' };
    const later = { ...fields, _UNIQUE_KEY_QUERY: 'true' };
    expect(verify(received(105, later, undefined, 399))).toBe('valid');
    expect(verify(received(105, later, undefined, 400))).toBe('wrong');
  });
});

describe("a node's signature", () => {
  const request = { code: 3005, header: { filter: 'ab', group: 'cd', unset: undefined, ' early': 'x' } };
  const { header } = signer.signFor('a:1', credentials, request);
  const { '!baton': binding, batonTarget, filter, group, ...identity } = header;
  const mark = String(binding);
  const rest = { batonTarget, filter, group, ...identity };
  const asRocketMqChecks = (fields: ExtFields, body?: Buffer): boolean => {
    const names = Object.keys(fields).filter((name) => name !== 'Signature');
    const values = names.sort().map((name) => fields[name]);
    return nodeChecksums.signature(secret, values.join(''), body) === fields['Signature'];
  };

  it('is valid at its target, and for RocketMQ', () => {
    expect(verify(received(3005, header))).toBe('valid');
    expect(asRocketMqChecks(header)).toBe(true);
  });

  it('does not depend on the requests that were signed or verified before', () => {
    const longer = { ...request, header: { ...request.header, filter: 'abc', group: 'd' } };
    for (const each of [request, longer, longer, request]) {
      const signed = signer.signFor('a:1', credentials, each).header;
      expect(signed).toEqual(new RequestSigner(nodeChecksums).signFor('a:1', credentials, each).header);
      expect(verify(received(3005, signed))).toBe('valid');
      expect(verify(received(3005, { ...signed, filter: 'a', group: 'bcd' }))).toBe('wrong');
    }
  });

  it('is not valid at another address', () => {
    expect(verify(received(3005, signer.signFor('b:1', credentials, request).header))).toBe('misdirected');
  });

  it.each<[string, number, ExtFields, Buffer?]>([
    ['another code', 30020, header],
    ['the binding renamed', 30020, { '!other': binding, ...rest }],
    ['the binding split', 30020, { '!a': mark.slice(0, 3), '!b': mark.slice(3), ...rest }],
    ['an empty field before the binding', 3005, { ' ': '', ...header }],
    ['a field renamed', 3005, { '!baton': binding, batonTarget, filter, topic: group, ...identity }],
    ['a boundary moved', 3005, { ...header, filter: 'a', group: 'bcd' }],
    ['a field moved to the body', 3005, { '!baton': binding, batonTarget, filter, ...identity }, Buffer.from('cd')],
  ])('is wrong with %s, which leaves the signed text as it was', (_change, code, fields, body = Buffer.alloc(0)) => {
    expect(asRocketMqChecks(fields, body)).toBe(true);
    expect(verify(received(code, fields, body))).toBe('wrong');
  });

  it('stays bound if the mark is moved to the body', () => {
    const signed = signer.signFor('a:1', { ...credentials, accessKey: 'Baton' }, { code: 3005 }).header;
    const body = Buffer.from(`${String(signed['!baton']).slice('Baton'.length)}Batona:1`);
    const fields = { AccessKey: 'Baton', Signature: signed['Signature'] };
    expect(asRocketMqChecks(fields, body)).toBe(true);
    expect(verify(received(30020, fields, body))).toBe('wrong');
  });

  it('is wrong with a binding that a client has supplied as the body of the signed request', () => {
    const signedText = `${mark}${credentials.accessKey}a:1abcd`;
    const forged = `BatonMQ node request 30020 2:!a=${signedText.length} 11:batonTarget=3;`;
    const signed = signer.signFor('a:1', credentials, { ...request, body: Buffer.from(`${forged}a:1`) }).header;

    const fields = { '!a': signedText, '!baton': forged, batonTarget, Signature: signed['Signature'] };

    expect(asRocketMqChecks(fields)).toBe(true);
    expect(verify(received(30020, fields))).toBe('wrong');
  });

  it('is replaced when the request is signed again', () => {
    const moved = signer.signFor('b:1', credentials, request);
    expect(signer.signFor('a:1', credentials, moved).header).toEqual(header);
    expect(signer.sign(credentials, moved)).toEqual(signer.sign(credentials, request));
  });
});

it.each([
  ['missing', () => undefined],
  ['cut short', (signature: string) => signature.slice(0, -1)],
  ['extended', (signature: string) => `${signature}A`],
  ['changed at its start', (signature: string) => `?${signature.slice(1)}`],
  ['changed at its end', (signature: string) => `${signature.slice(0, -1)}?`],
])('a signature is wrong if it is %s', (_change, change) => {
  const { header } = signer.sign(credentials, { code: 105 });

  const forged = { ...header, Signature: change(String(header['Signature'])) };

  expect(verify(received(105, forged))).toBe('wrong');
});

it.each([
  ['signWith', signWith, false],
  ['signAsNode', signAsNode, true],
])('%s names the user and does not send the secret', (_name, create, isNode) => {
  const sign = create(nodeChecksums, credentials);

  const request = commandOf(sign(send, 'a:1'));

  expect(verify(request)).toBe('valid');
  expect(accessKeyOf(request)).toBe(credentials.accessKey);
  expect(isSignedByNode(request)).toBe(isNode);
  expect(JSON.stringify(request)).not.toContain(credentials.secretKey);
});

it('a node signs a request with fewer fields than the previous one so that others can verify it', () => {
  const sign = signAsNode(nodeChecksums, credentials);
  sign({ code: 105, header: { a: '1', b: '2' } }, 'a:1');

  const request = commandOf(sign({ code: 105, header: { a: '1' } }, 'a:1'));

  expect(verify(request)).toBe('valid');
});

it('signs a request with other names than the previous one in the order of its own names', () => {
  const request = { code: 105, header: { z: '1', b: '2' } };
  const sign = signWith(nodeChecksums, credentials);
  sign({ code: 105, header: { a: '1', b: '2' } });

  expect(sign(request)).toEqual(new RequestSigner(nodeChecksums).sign(credentials, request));
});

it.each([
  // Remembering all requests of a row would take several times the allowed memory.
  ['codes', 10_000, 1, 1],
  ['fields', 500, 200, 1],
  ['characters in a name', 500, 1, 15_000],
])('keeps little memory for unsigned requests with many %s', (_what, codeCount, fieldCount, nameLength) => {
  const maxBytes = 2 << 20;
  const verifier = new RequestSigner({ signature: () => 'right' });
  const check = (code: number, fields: ExtFields) => verifier.verify(secret, received(code, fields), () => true);
  const before = heapBytes();

  for (let code = 0; code < codeCount; code += 1) {
    // V8 itself would keep the names of an ordinary object for a while, in its hidden class.
    const fields = Object.create(null) as ExtFields;
    for (let at = 0; at < fieldCount; at += 1) fields[`f${at}`.padEnd(nameLength, ` ${code}`)] = '';
    check(code, fields);
  }

  expect(heapBytes() - before).toBeLessThan(maxBytes);
  // This use keeps the verifier alive during the measurement.
  expect(check(0, {})).toBe('wrong');
});
