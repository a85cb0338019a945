import { Copy } from 'lucide-react';
import { Fragment } from 'react';
import { t } from '../i18n';
import { splitCommands } from '../split-commands';
import { toast } from './toast';

/** A text whose `mqadmin` commands are shown as code, each with a button that copies it. See `splitCommands`. */
export function WithCommands({ text, known }: { text: string; known: readonly string[] }) {
  return splitCommands(text, known).map((part, at) =>
    part.isCommand ? <Command key={at} line={part.text} /> : <Fragment key={at}>{part.text}</Fragment>,
  );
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
