import { Keyboard } from 'lucide-react';
import { useEffect, useState } from 'react';
import { navigate } from 'wouter/use-browser-location';
import { Dialog } from '../components/dialog';
import { Values } from '../components/page';
import { t } from '../i18n';
import { SECTIONS } from './sections';

const isForPage = ({ target, ctrlKey, metaKey, altKey }: KeyboardEvent): boolean =>
  !(ctrlKey || metaKey || altKey) && !(target as Element).closest('input, textarea, select, dialog');

/** Handles the keyboard shortcuts, and lists them in a dialog. */
export function Shortcuts({ sections }: { sections: typeof SECTIONS }) {
  const [isOpen, setOpen] = useState(false);
  useEffect(() => {
    let previous = '';
    const onKey = (event: KeyboardEvent): void => {
      if (!isForPage(event)) return;
      const section = previous === 'g' ? SECTIONS.find(({ key }) => key === event.key) : undefined;
      previous = event.key;
      if (section !== undefined) navigate(section.href);
      else if (event.key === '?') setOpen(true);
      else if (event.key === '/') document.querySelector<HTMLElement>('[data-search]')?.focus();
      else return;
      event.preventDefault();
    };
    addEventListener('keydown', onKey);
    return () => removeEventListener('keydown', onKey);
  }, []);

  const title = t('Keyboard shortcuts');
  const keys = [...sections.map(({ label, key }) => [t(label), 'g', key]), [t('Search'), '/'], [title, '?']];
  return (
    <>
      <button type="button" className="ghost" aria-label={title} title={title} onClick={() => setOpen(true)}>
        <Keyboard />
      </button>
      {isOpen && (
        <Dialog title={title} onClose={() => setOpen(false)}>
          {() => (
            <Values
              kind="facts"
              values={keys.map(([label = '', ...each]) => [label, each.map((key) => <kbd key={key}>{key}</kbd>)])}
            />
          )}
        </Dialog>
      )}
    </>
  );
}
