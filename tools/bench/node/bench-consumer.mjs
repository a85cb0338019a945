// The counterpart of tools/bench/java/programs/BenchConsumer.java.
import { createRequire } from 'node:module';

const require = createRequire(import.meta.url);
const { Consumer } = require('@batonmq/client');
const { namesrv, group, topic, messages } = Object.fromEntries(process.argv.slice(2).map((arg) => arg.split(/=(.*)/s)));
const half = Math.floor(messages / 2);
let consumed = 0;
let sinceMs = 0;

await new Consumer({ nameServers: namesrv, group, topic }, () => {
  if (++consumed === half) sinceMs = performance.now();
  if (consumed === 2 * half) {
    console.log(
      JSON.stringify({ event: 'result', perSecond: Math.round((half * 1000) / (performance.now() - sinceMs)) }),
    );
  }
}).start();
process.stdin.on('end', () => process.exit(0)).resume();
