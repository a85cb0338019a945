import { listProcesses } from './processes';

const NODE = /(^|\/)node(js|\d+)?(\.exe)?$/i;
const FLAG_WITH_VALUE = /^(-r|--require|--import|--(experimental-)?loader|-C|--conditions|--env-file)$/;
/** A JavaScript file, or a link to one in a `bin` directory. */
const SCRIPT = /\.[cm]?[jt]s$|bin\/[^/]+$/;

/** Returns the ids of the local processes that run `program`, excluding supervised children. */
export function running(program: string, processes = listProcesses()): number[] {
  const found = processes.filter(({ argv }) => runs(program, argv) || (program === 'mqbroker' && isLocalProxy(argv)));
  const supervisors = [...found, ...processes.filter(({ argv }) => runs('mqbrokercontainer', argv))];
  return found.filter(({ parent }) => !supervisors.some(({ pid }) => pid === parent)).map(({ pid }) => pid);
}

const isLocalProxy = (argv: readonly string[]): boolean =>
  runs('mqproxy', argv) && / (-pm|--proxyMode)[ =]local\b/i.test(argv.join(' '));

function runs(program: string, argv: readonly string[]): boolean {
  const [executable = '', ...words] = argv.map((word) => word.replaceAll('\\', '/'));
  const isProgram = (path: string): boolean =>
    path.endsWith(`/${program}`) || `/${path}`.endsWith(`/${program}/dist/cli.js`);
  const operands = words.filter(
    (word, index) => !word.startsWith('-') && !FLAG_WITH_VALUE.test(words[index - 1] ?? ''),
  );
  return NODE.test(executable) && isProgram(operands.find((word) => SCRIPT.test(word) || isProgram(word)) ?? '');
}
