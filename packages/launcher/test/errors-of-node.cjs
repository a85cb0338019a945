// rotating-file-stream tests Node.js's errors with `instanceof Error`, which is false in Jest's own context.
Object.defineProperty(Error, Symbol.hasInstance, {
  value(candidate) {
    return (this === Error && Error.isError(candidate)) || Function.prototype[Symbol.hasInstance].call(this, candidate);
  },
});
