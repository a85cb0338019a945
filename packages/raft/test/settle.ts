/** Resolves after all pending promise callbacks have run. No virtual time passes. */
export const settle = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));
