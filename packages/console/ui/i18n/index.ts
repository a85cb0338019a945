import type { Finding } from '@batonmq/admin';
import { language } from '../preferences';
import { chinese } from './chinese';
import { chineseFindings } from './chinese-findings';

/** An English text of the UI. One without a Chinese translation does not compile. */
export type Text = keyof typeof chinese;

type Values = Readonly<Record<string, string | number>>;

const fill = (template: string, values: Values): string =>
  template.replace(/\{(\$?\w+)\}/g, (_, key: string) => String(values[key]));

/** Translates a text and fills in its `{placeholders}`. */
export const t = (text: Text, values: Values = {}): string =>
  fill(language.value === 'en' ? text : chinese[text], values);

/** Translates a finding of `doctor`. The errors that it quotes stay in English. */
export function textsOf(finding: Finding): string[] {
  if (language.value === 'en') return [finding.what, finding.why, finding.remedy];
  const [what, ...rest] = chineseFindings[finding.kind].map((text) => fill(text, finding.values));
  const symptoms = finding.symptoms.map((symptom) => textsOf(symptom)[0]);
  return [[what, ...symptoms].join('；'), ...rest];
}
