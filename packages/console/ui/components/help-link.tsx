import { BookOpen } from 'lucide-react';
import { t } from '../i18n';
import { language } from '../preferences';

/** Opens a section of docs/operations/troubleshooting.md, which the console serves in both languages. */
export function HelpLink({ section }: { section: string }) {
  return (
    <a className="help" href={`/help/${language.value}.html#${section}`} target="_blank">
      <BookOpen />
      {t('Troubleshooting')}
    </a>
  );
}
