import * as fc from 'fast-check';
import { ClassicPacketReader, ClassicReportReader, encodeClassicHeader, encodeClassicReport } from './packets';

function feed(bytes: Buffer, cuts: readonly number[], push: (piece: Buffer) => void): void {
  const at = [...new Set(cuts.map((cut) => cut % (bytes.length + 1)))].sort((a, b) => a - b);
  let from = 0;
  for (const to of [...at, bytes.length]) {
    push(Buffer.from(bytes.subarray(from, to)));
    from = to;
  }
}

describe('the protocol without a controller', () => {
  it('matches RocketMQ byte for byte', () => {
    expect(encodeClassicReport(4_096_300).toString('hex')).toBe('00000000003e812c');
    expect(encodeClassicHeader(4_096_000, 300).toString('hex')).toBe('00000000003e80000000012c');
  });

  it('decodes reports under any fragmentation and returns the last', async () => {
    await fc.assert(
      fc.property(
        fc.array(fc.nat(Number.MAX_SAFE_INTEGER), { minLength: 1, maxLength: 8 }),
        fc.array(fc.nat()),
        (acks, cuts) => {
          const reader = new ClassicReportReader();
          const seen: number[] = [];
          feed(Buffer.concat(acks.map(encodeClassicReport)), cuts, (piece) => {
            const report = reader.push(piece);
            if (report !== undefined) seen.push(report);
          });
          expect(seen.at(-1)).toBe(acks.at(-1));
          let at = 0;
          for (const report of seen) at = acks.indexOf(report, at) + 1;
          expect(at).toBeGreaterThan(0);
        },
      ),
    );
  });

  it('decodes packets under any fragmentation', async () => {
    const packet = fc.record({ offset: fc.nat(2 ** 50), body: fc.uint8Array({ maxLength: 40 }) });
    await fc.assert(
      fc.property(fc.array(packet, { maxLength: 6 }), fc.array(fc.nat()), (packets, cuts) => {
        const parts = packets.flatMap(({ offset, body }) => [
          encodeClassicHeader(offset, body.length),
          Buffer.from(body),
        ]);
        const seen: { offset: number; body: number[] }[] = [];
        const reader = new ClassicPacketReader({
          packet: (offset) => seen.push({ offset, body: [] }),
          body: (offset, bytes) => {
            const last = seen.at(-1) as { offset: number; body: number[] };
            expect(offset).toBe(last.offset + last.body.length);
            last.body.push(...bytes);
          },
        });
        feed(Buffer.concat(parts), cuts, (piece) => reader.push(piece));
        expect(seen).toEqual(packets.map(({ offset, body }) => ({ offset, body: [...body] })));
      }),
    );
  });

  it.each([
    [0, -1],
    [-1, 0],
    [0, 2 ** 31 - 1],
  ])('a packet from %i of %i bytes ends the connection', (offset, size) => {
    const reader = new ClassicPacketReader({ packet: () => {}, body: () => {} });
    expect(() => reader.push(encodeClassicHeader(offset, size))).toThrow(
      expect.objectContaining({ code: 'HA_PROTOCOL' }),
    );
  });
});
