import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { transformSync } from '@swc/core';
import { Consumer, Producer } from '../src';
import { FakeCluster } from './fake-cluster';

type Example = (
  client: object,
  console: { log(text: string): void },
) => Promise<{ producer: Producer; consumer: Consumer }>;

/** Wraps the first example in a function that returns the clients to stop. */
function exampleAt(address: string): { run: Example; promised: string | undefined } {
  const text = readFileSync(join(__dirname, '../README.md'), 'utf8');
  const [, source = ''] = /```ts\n([\s\S]*?)```/.exec(text) ?? [];
  const [, names, rest = ''] = /^import (\{.*\}) from '@batonmq\/client';\n([^]*)$/.exec(source) ?? [];
  const body = rest.replace('127.0.0.1:9876', address);
  const program = `run = async (client, console) => { const ${names} = client; ${body} return { producer, consumer }; };`;
  const { code } = transformSync(program, { jsc: { parser: { syntax: 'typescript' }, target: 'esnext' } });
  const run = new Function(`let run; ${code} return run;`)() as Example;
  return { run, promised: /console\.log\(.*\/\/ (.*)/.exec(source)?.[1] };
}

describe('the example of the README', () => {
  it('runs and produces the documented output', async () => {
    const cluster = new FakeCluster('greetings');
    await cluster.server.start();
    const { run, promised } = exampleAt(cluster.address);
    const printed: string[] = [];
    let print: () => void = () => {};
    const isPrinted = new Promise<void>((resolve) => {
      print = resolve;
    });
    const log = (text: string): void => {
      printed.push(text);
      print();
    };
    const { producer, consumer } = await run({ Consumer, Producer }, { log });
    try {
      await isPrinted;
      expect(printed).toEqual([promised]);
    } finally {
      await consumer.stop();
      await producer.stop();
      await cluster.server.stop();
    }
  });
});
