import { Copy } from 'lucide-react';
import { Fragment } from 'react';
import { t } from '../i18n';
import { splitCommands } from '../split-commands';
import { toast } from './toast';

/**
 * A text whose `mqadmin` commands are shown as code. See `splitCommands`.
 * @param known the complete ones, which get a button that copies them; one that is only mentioned would not run
 */
export function WithCommands({ text, known }: { text: string; known: readonly string[] }) {
  return splitCommands(text, known).map((part, at) => {
    if (!part.isCommand) return <Fragment key={at}>{part.text}</Fragment>;
    return known.includes(part.text) ? <Command key={at} line={part.text} /> : <code key={at}>{part.text}</code>;
  });
}

function Command({ line }: { line: string }) {
  return (
    <span className="command">
      <code>
        {line.split(' ').map((word, at) => (
          <Fragment key={at}>
            {at > 0 && ' '}
            <span>{word}</span>
          </Fragment>
        ))}
      </code>
      <button
        type="button"
        className="icon"
        title={t('Copy')}
        aria-label={t('Copy {command}', { command: line })}
        onClick={({ currentTarget }) => void copy(line, currentTarget.previousElementSibling as Element)}
      >
        <Copy />
      </button>
    </span>
  );
}

async function copy(line: string, code: Element): Promise<void> {
  try {
    await navigator.clipboard.writeText(line);
    toast(t('Copied'));
  } catch {
    // Browsers offer that API only over HTTPS and on localhost. The older one copies the selection.
    getSelection()?.selectAllChildren(code);
    toast(t(document.execCommand('copy') ? 'Copied' : 'The command is selected. Copy it with the keyboard.'));
  }
}
