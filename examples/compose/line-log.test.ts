import assert from 'node:assert/strict';
import { test } from 'node:test';
import { replicaLogConformance, type ReplicaLogFixture } from '@batonmq/broker-ha/conformance';
import { World, type SimMachine } from '@batonmq/simulator';
import { LineLog } from './line-log.ts';

const world = new World({ seed: 1 });
let machines = 0;

async function open(machine: SimMachine): Promise<ReplicaLogFixture> {
  const log = new LineLog(machine.boot(), '/');
  return {
    log,
    write: (text) => log.add(text),
    restart({ powerLoss }) {
      if (powerLoss) machine.crash();
      else machine.kill();
      return open(machine);
    },
  };
}

/** Simulated time passes only while the world runs. */
async function simulate(run: () => Promise<void>) {
  let isDone = false;
  const result = run().finally(() => {
    isDone = true;
  });
  await Promise.all([result, world.run(600_000, () => isDone).then(() => assert.ok(isDone, 'the test hangs'))]);
}

replicaLogConformance(
  (name, run) => test(name, () => simulate(run)),
  () => open(world.machine(`machine-${++machines}`)),
);
