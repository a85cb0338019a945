// The timers and clocks that the fake timers of an application's tests do not affect. Sockets keep running in real time
// during such a test, so a faked flush or heartbeat would stop a client or an embedded server for good.
//
// Test runners replace the globals, and some also the exports of the built-in modules, so the functions are captured
// on import. Jest and Vitest can install their fakes even earlier, which is why the globals are not the source.
export const { setTimeout, clearTimeout, setInterval, clearInterval, setImmediate, clearImmediate } =
  process.getBuiltinModule('node:timers');

const { performance } = process.getBuiltinModule('node:perf_hooks');

/** The real `performance.now`. */
export const monotonicMs = performance.now.bind(performance);

/** The fakes of Jest and Vitest refer to their clock. */
const isFake = (original: object): boolean => 'clock' in original;
const vm = () => process.getBuiltinModule('node:vm');

/** The real `Date.now`. */
export const wallMs: () => number = isFake(Date) ? vm().runInNewContext('Date.now') : Date.now;

/** The real `process.nextTick`. Jest fakes it on a copy of `process`, and the main context has the original. */
export const nextTick: (task: () => void) => void = isFake(process.nextTick)
  ? vm().runInThisContext('process.nextTick')
  : process.nextTick;
