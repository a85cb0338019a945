import { mustRun } from '../../harness/run-command';
import { cliOf } from '../../harness/test-process';
import { interopSuite } from '../../harness/jest/interop-suite';

const CLI = cliOf('mqadmin');

const COMPLETIONS = [
  ['topicSta', 'topicStatus'],
  ['topicStatus --to', '--topic'],
  ['deleteTopic --d', '--dry-run'],
  ['resetOff', 'resetOffsetByTime resetOffsetByTimeOld'],
] as const;
/** In place of an installed one. */
const MQADMIN = `mqadmin() { '${process.execPath}' '${CLI}' "$@"; }`;

describe('mqadmin in a shell', () => {
  it.each(COMPLETIONS)('bash completes "mqadmin %s" to %s', async (begun, offered) => {
    const script = `
      ${MQADMIN}
      source <(mqadmin completion bash)
      COMP_WORDS=(mqadmin ${begun}); COMP_CWORD=$((\${#COMP_WORDS[@]} - 1))
      _mqadmin && echo "\${COMPREPLY[@]}"`;
    expect(await mustRun('bash', ['-c', script], { limitMs: 60_000 })).toBe(`${offered}\n`);
  });
});

interopSuite('mqadmin in zsh', ['zsh'], () => {
  it.each(COMPLETIONS)('completes "mqadmin %s" to %s', async (begun, offered) => {
    // Stub `compadd`, which is available only during interactive completion.
    const script = `
      autoload -Uz compinit && compinit -u -D
      ${MQADMIN}
      source <(mqadmin completion zsh)
      compadd() { print -- \${(P)2} }
      words=(mqadmin ${begun}); CURRENT=\${#words}
      _mqadmin`;
    expect(await mustRun('zsh', ['-f', '-c', script], { limitMs: 60_000 })).toBe(`${offered}\n`);
  });
});

interopSuite('mqadmin in fish', ['fish'], () => {
  it.each(COMPLETIONS)('completes "mqadmin %s" to %s', async (begun, offered) => {
    const script = `
      function mqadmin; '${process.execPath}' '${CLI}' $argv; end
      mqadmin completion fish | source
      complete -C'mqadmin ${begun}'`;
    const found = await mustRun('fish', ['--no-config', '-c', script], { limitMs: 60_000 });
    expect(found.trim().split('\n').join(' ')).toBe(offered);
  });
});
