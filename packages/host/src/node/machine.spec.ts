import { randomBytes } from 'node:crypto';
import { isIPv4 } from 'node:net';
import { nodeChecksums, nodeCompression, nodeMachine } from './machine';

describe('checksums', () => {
  it('are those of zip and RFC 2202', () => {
    expect(nodeChecksums.crc32(Buffer.from('123456789'))).toBe(0xcbf43926);
    const first = nodeChecksums.crc32(Buffer.from('12345'));
    expect(nodeChecksums.crc32(Buffer.from('6789'), first)).toBe(0xcbf43926);
    const key = Buffer.from('Jefe');
    const mac = nodeChecksums.hmacSha1(key, Buffer.from('what do ya want for nothing?'));
    expect(mac.toString('hex')).toBe('effcdf6ae5eb2fa2d27416d5f184df9c259a7c79');
    const text = nodeChecksums.signature(key, 'what do ya want ', Buffer.from('for nothing?'));
    expect(text).toBe(mac.toString('base64'));
  });
});

describe('compression', () => {
  it('round-trips through a zlib stream', () => {
    const bytes = Buffer.concat([Buffer.alloc(5000, 'a'), randomBytes(5000)]);
    const small = nodeCompression.deflate(bytes, 5);
    expect(small[0]).toBe(0x78);
    expect(nodeCompression.inflate(small, 10_000).equals(bytes)).toBe(true);
  });

  it('rejects corrupt, truncated and oversized input', () => {
    const small = nodeCompression.deflate(Buffer.alloc(10_000));
    const rejected = expect.objectContaining({ code: 'COMPRESSION' });
    expect(() => nodeCompression.inflate(small, 9999)).toThrow(rejected);
    expect(() => nodeCompression.inflate(small.subarray(0, small.length - 2), 10_000)).toThrow(rejected);
    expect(() => nodeCompression.inflate(Buffer.from('not zlib'), 100)).toThrow(rejected);
  });
});

it('reports machine information', () => {
  const machine = nodeMachine();
  expect(machine.pid).toBe(process.pid);
  expect(isIPv4(machine.address)).toBe(true);
  expect(machine.totalMemoryBytes).toBeGreaterThan(machine.residentBytes());
  if (process.platform === 'linux') expect(machine.bootId).toMatch(/^[0-9a-f-]{36}$/);
  expect(nodeMachine().bootId).toBe(machine.bootId);
});

test('the home directory falls back to /', () => {
  const homedir = jest
    .spyOn(jest.requireActual<typeof import('node:os')>('node:os'), 'homedir')
    .mockImplementation(() => {
      throw new Error('uv_os_homedir returned ENOENT');
    });
  expect(nodeMachine().homeDir).toBe('/');
  homedir.mockRestore();
});

it("does not choose the address of a container engine's bridge", () => {
  const at = (address: string) => [{ address, family: 'IPv4', internal: false }];
  const interfaces = jest
    .spyOn(jest.requireActual<typeof import('node:os')>('node:os'), 'networkInterfaces')
    .mockReturnValue({ docker0: at('172.17.0.1'), 'br-0123456789ab': at('172.18.0.1'), br0: at('10.0.0.1') } as never);
  expect(nodeMachine().address).toBe('10.0.0.1');
  interfaces.mockRestore();
});
