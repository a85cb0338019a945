import { rmSync, truncateSync } from 'node:fs';
import { join } from 'node:path';
import { freePorts } from '../../../../e2e/dist/free-ports.js';
import { HOST, Processes } from './processes.mjs';

/** bare-server.mjs, with the interface of a Cluster. */
export class Ceiling {
  replicas = 1;

  constructor(_side, _configuration, directory) {
    this.processes = new Processes(directory);
    this.file = this.processes.write('bare', 'log', '');
  }

  async start() {
    const port = await freePorts(2);
    const script = join(import.meta.dirname, 'bare-server.mjs');
    const pid = this.processes.start('bare', [process.execPath, script, port, port + 1, this.file]);
    this.master = { pid, address: `${HOST}:${port}` };
    this.grpcEndpoint = `${HOST}:${port + 1}`;
    this.pids = [pid];
    await this.processes.untilListening(this.grpcEndpoint);
  }

  createTopic() {}

  check() {
    this.processes.check();
  }

  reclaimDisk() {}

  pause() {
    truncateSync(this.file);
  }

  async close() {
    await this.processes.close();
    rmSync(this.file, { force: true });
  }
}
