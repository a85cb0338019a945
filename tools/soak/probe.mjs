// Preloaded into every server process of the soak test. It answers each connection to `<directory>/<pid>` with the
// memory that survives a full garbage collection. Without the collection, garbage hides a leak of several MB.
import { subscribe } from 'node:diagnostics_channel';
import { Server as HttpServer } from 'node:http';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { isMainThread } from 'node:worker_threads';

/** The Prometheus exporter is a server's only HTTP/1 listener, and the operating system chooses its port. */
let metricsPort;

function listen(path) {
  setFlagsFromString('--expose-gc');
  const collectGarbage = runInNewContext('gc');
  subscribe('tracing:net.server.listen:asyncEnd', (message) => {
    const { server } = /** @type {{ server: unknown }} */ (message);
    if (server instanceof HttpServer) metricsPort = /** @type {{ port: number }} */ (server.address()).port;
  });
  const probe = createServer((socket) => {
    // After an ordinary collection, V8 keeps its empty pages for later, which can be more than 100 MB and looks like a
    // leak of the process. This kind of collection compacts the heap and returns them to the operating system.
    collectGarbage({ type: 'major', execution: 'sync', flavor: 'last-resort' });
    // Buffers are freed in the background after a collection. The second collection waits for that.
    collectGarbage();
    const { heapUsed, arrayBuffers } = process.memoryUsage();
    socket.on('error', () => socket.destroy());
    socket.end(JSON.stringify({ heapUsed, arrayBuffers, metricsPort }));
  });
  probe.listen(path).unref();
}

if (isMainThread) listen(join(String(process.env['BATONMQ_SOAK_PROBES']), String(process.pid)));
