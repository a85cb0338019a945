import { allEntries } from './command-registry';
import { ExitCode } from './exit-code';
import type { Streams } from './run';

/** The scripts call mqadmin for candidates, so they never go out of date. */
const SCRIPTS: Readonly<Record<string, string>> = {
  bash: `_mqadmin() {
  local IFS=$'\\n'
  COMPREPLY=($(compgen -W "$(mqadmin __complete "\${COMP_WORDS[@]:1:COMP_CWORD}" 2>/dev/null)" -- "\${COMP_WORDS[COMP_CWORD]}"))
}
complete -F _mqadmin mqadmin
`,
  zsh: `#compdef mqadmin
_mqadmin() {
  local -a words_found
  words_found=(\${(f)"$(mqadmin __complete "\${words[@]:1:$((CURRENT-1))}" 2>/dev/null)"})
  compadd -a words_found
}
compdef _mqadmin mqadmin
`,
  fish: `complete -c mqadmin -f -a '(mqadmin __complete (commandline -opc)[2..-1] (commandline -ct) 2>/dev/null)'
`,
};

export function completionScript(shell: string | undefined, { out, error }: Streams): number {
  const script = SCRIPTS[shell ?? ''];
  if (script !== undefined) {
    out(script);
    return ExitCode.DONE;
  }
  error('mqadmin completion bash|zsh|fish; for bash: source <(mqadmin completion bash)\n');
  return ExitCode.USAGE;
}

const COMMON = ['--namesrvAddr', '--json', '--watch', '--help'];

/**
 * Prints completions for the last word.
 * @param words the arguments after `mqadmin`; the last may be empty
 */
export function complete(words: readonly string[], { out }: Streams): number {
  const [name = '', ...rest] = words;
  const current = words.at(-1) ?? '';
  const entry = allEntries().find((one) => one.name === name);
  let offers: string[];
  if (rest.length === 0) {
    offers = [...allEntries().map((one) => one.name), 'help', 'completion'];
  } else if (entry === undefined) {
    offers = [];
  } else {
    const { flags, destructive, mayBeDestructive } = entry.load();
    const own = Object.values(flags).flatMap(({ definition }) => /--[\w-]+/.exec(definition)?.[0] ?? []);
    offers = [...own, ...COMMON, ...((destructive ?? mayBeDestructive) === true ? ['--dry-run', '--yes'] : [])].filter(
      (flag) => !rest.slice(0, -1).includes(flag),
    );
  }
  const fitting = offers.filter((offer) => offer.toLowerCase().startsWith(current.toLowerCase()));
  if (fitting.length > 0) out(`${fitting.join('\n')}\n`);
  return ExitCode.DONE;
}
