import { FrameSlicer, frameHeader } from './frames';

const MAX_BYTES = 5;

it('returns the same frames however the input is split, also if its buffers are reused', () => {
  const bodies = ['first', '', 'last'];
  const stream = Buffer.concat(bodies.flatMap((body) => [frameHeader(body.length), Buffer.from(body)]));

  for (let pieceBytes = 1; pieceBytes <= stream.length; pieceBytes++) {
    const frames: string[] = [];
    const slicer = new FrameSlicer(4, MAX_BYTES, (frame) => frames.push(frame.toString()));

    for (let at = 0; at < stream.length; at += pieceBytes) {
      const piece = Buffer.from(stream.subarray(at, at + pieceBytes));
      slicer.push(piece);
      piece.fill(0xff);
    }

    expect(frames).toEqual(bodies);
  }
});

it('rejects an oversized frame by its header', () => {
  const slicer = new FrameSlicer(4, MAX_BYTES, jest.fn());

  expect(() => slicer.push(frameHeader(MAX_BYTES + 1))).toThrow(expect.objectContaining({ code: 'PROTOCOL' }));
});
