import type { Finding } from '@batonmq/admin';
import type { Failure, RefusalName } from '../../src/api/index';
import { language } from '../preferences';
import { chinese } from './chinese';
import { chineseFindings } from './chinese-findings';
import { chineseQuotation } from './chinese-quotations';
import { chineseRefusals } from './chinese-refusals';
import { chineseValues } from './chinese-values';

/** An English text of the UI. One without a Chinese translation does not compile. */
export type Text = keyof typeof chinese;

type Values = Readonly<Record<string, string | number>>;

const fill = (template: string, values: Values): string =>
  template.replace(/\{(\$?\w+)\}/g, (_, key: string) => String(values[key]));

/** Translates a text and fills in its `{placeholders}`. */
export const t = (text: Text, values: Values = {}): string =>
  fill(language.value === 'en' ? text : chinese[text], values);

/** Translates a finding of `doctor`. The errors that it quotes stay in English, and are marked as quotations. */
export function textsOf(finding: Finding): string[] {
  if (language.value === 'en') return [finding.what, finding.why, finding.remedy];
  const [what, ...rest] = chineseFindings[finding.kind].map((text) => fill(text, chineseValues(finding.values)));
  const symptoms = finding.symptoms.map((symptom) => textsOf(symptom)[0]);
  return [[what, ...symptoms].join('；'), ...rest];
}

/** What the servers that a finding is about have reported. */
export const evidenceOf = ({ evidence, quotations }: Finding): readonly string[] =>
  language.value === 'en' ? evidence : quotations.map(chineseQuotation);

/** Translates an error of the console. That of a server or a library is marked as a quotation. */
export function messageOf({ message, refusal }: Pick<Failure, 'message' | 'refusal'>): string {
  if (language.value === 'en') return message;
  return refusal === undefined
    ? `原文：${message}`
    : fill(chineseRefusals[refusal.name as RefusalName], refusal.values);
}
