import { join } from 'node:path';
import { goProgram, javaProgram } from './client-programs';
import { LineProgram, type ProgramEvent } from './line-program';
import { E2E_ROOT } from './paths';
import { pythonWith } from './python-with';
import { builtRustPrograms } from './rust-programs';
import type { Tool } from './tools';

const PYTHON_CLIENT = 'rocketmq-python-client==5.1.2';

type OnEvent = (event: ProgramEvent) => void;
/** `client` sends and consumes every message type once; `traffic` runs until it is stopped. */
export type GrpcProgram = 'client' | 'traffic';
interface GrpcArguments {
  readonly endpoint: string;
  readonly group: string;
  readonly [name: string]: string;
}

/** An official 5.x client, unmodified. */
export interface GrpcClient {
  readonly language: string;
  /** Its name in its registry, and its version. */
  readonly name: string;
  readonly connection: 'TLS' | 'plain text';
  readonly needs: readonly Tool[];
  start(program: GrpcProgram, directory: string, args: GrpcArguments, onEvent: OnEvent): Promise<LineProgram>;
}

const pairs = (args: object): string[] => Object.entries(args).map(([name, value]) => `${name}=${value}`);

export function nodeProgram(name: string, directory: string, args: object, onEvent: OnEvent): LineProgram {
  const program = join(E2E_ROOT, 'programs/node', `${name}.mjs`);
  return new LineProgram({
    name,
    command: process.execPath,
    args: [program, ...pairs(args)],
    cwd: directory,
    onEvent,
  });
}

export const grpcClients: readonly GrpcClient[] = [
  {
    language: 'Node.js',
    name: 'rocketmq-client-nodejs 1.0.8',
    connection: 'plain text',
    needs: [],
    start: async (program, directory, args, onEvent) => nodeProgram(`grpc-${program}`, directory, args, onEvent),
  },
  {
    language: 'Java',
    name: 'rocketmq-client-java 5.0.7',
    connection: 'TLS',
    needs: ['jdk', 'maven'],
    async start(program, directory, args, onEvent) {
      const start = await javaProgram('grpc-client-5.0.7', directory);
      return start(program === 'client' ? 'GrpcClient' : 'GrpcTraffic', args, onEvent);
    },
  },
  {
    language: 'Python',
    name: 'rocketmq-python-client 5.1.2',
    connection: 'plain text',
    needs: ['python'],
    async start(program, directory, args, onEvent) {
      return new LineProgram({
        name: `python ${program}`,
        command: join(await pythonWith(PYTHON_CLIENT), 'bin', 'python'),
        args: [join(E2E_ROOT, 'programs/python', `grpc_${program}.py`), ...pairs(args)],
        cwd: directory,
        env: { ...process.env, HOME: directory },
        onEvent,
      });
    },
  },
  {
    language: 'Rust',
    name: 'rocketmq 5.0.0',
    connection: 'plain text',
    needs: ['cargo'],
    async start(program, directory, args, onEvent) {
      return new LineProgram({
        name: `rust ${program}`,
        command: join(await builtRustPrograms(), `grpc_${program}`),
        args: pairs(args),
        cwd: directory,
        onEvent,
      });
    },
  },
  {
    language: 'Go',
    name: 'rocketmq-clients/golang 5.1.3',
    connection: 'TLS',
    needs: ['go'],
    async start(program, directory, args, onEvent) {
      const start = await goProgram(directory);
      return start(program === 'client' ? 'grpcclient' : 'grpctraffic', args, onEvent);
    },
  },
];
