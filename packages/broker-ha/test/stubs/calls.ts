/** Suspends the next call of an asynchronous mock. @returns a function that lets that call continue */
export function holdNext<Result, Args extends unknown[]>(mock: jest.Mock<Promise<Result>, Args>): () => void {
  const implementation = mock.getMockImplementation()!;
  let release!: () => void;
  const released = new Promise<void>((resolve) => {
    release = resolve;
  });
  mock.mockImplementationOnce((...args) => released.then(() => implementation(...args)));
  return release;
}

/** A mock that is called with the result of `work`, so that a test can also check that there is none yet. */
export function resultOf<T>(work: Promise<T>): jest.Mock<void, [T]> {
  const mock = jest.fn<void, [T]>();
  void work.then(mock);
  return mock;
}

/** Matches an error by its code. */
export const withCode = (code: string) => expect.objectContaining({ code });
