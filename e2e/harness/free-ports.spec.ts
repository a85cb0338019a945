import { freePorts } from './free-ports';

describe('freePorts', () => {
  afterEach(() => jest.restoreAllMocks());

  it('gives different ports to concurrent callers that draw the same one', async () => {
    const draw = Math.random();
    jest.spyOn(Math, 'random').mockReturnValueOnce(draw);
    const range = freePorts(50);

    // The second caller starts when the first has probed its first port, and is still probing the others.
    for (let step = 0; step < 20; step++) await new Promise((resolve) => process.nextTick(resolve));
    jest.spyOn(Math, 'random').mockReturnValueOnce(draw);
    const single = freePorts();

    expect(await single).not.toBe(await range);
  });
});
