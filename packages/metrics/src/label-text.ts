import type { Labels } from './metric';

/** Formats labels as `a="1",b="2"`, with Prometheus escaping and without braces. */
export function labelText(labels: Labels | undefined): string {
  let text = '';
  for (const name in labels) {
    const value = labels[name];
    if (value !== undefined) text = joinLabels(text, pairText(name, String(value)));
  }
  return text;
}

/** Joins two results of {@link labelText}, either of which may be empty. */
const joinLabels = (first: string, second: string): string =>
  first === '' || second === '' ? first + second : `${first},${second}`;

/**
 * The labels that are added to every series. Operators choose their names (`metricsLabel`), and Prometheus rejects a
 * whole scrape for one name that is invalid or occurs twice in a series.
 */
export class CommonLabels {
  /** By valid name. */
  private readonly values = new Map<string, string>();
  private readonly text: string;

  /** @param reserved a name that the format itself uses in these series, and that is therefore left out */
  constructor(labels: Labels = {}, reserved?: string) {
    for (const [given, value] of Object.entries(labels)) {
      const name = validName(given);
      if (value === undefined || name === reserved) continue;
      // Names that become the same keep all their values, as in OpenTelemetry's mapping to Prometheus.
      const earlier = this.values.get(name);
      this.values.set(name, earlier === undefined ? String(value) : `${earlier};${value}`);
    }
    this.text = this.textWithout({});
  }

  /** All labels of a series, formatted like {@link labelText}. As in RocketMQ, its own label replaces a common one. */
  with(own: Labels | undefined): string {
    for (const name in own) {
      if (this.values.has(name)) return joinLabels(this.textWithout(own), labelText(own));
    }
    return joinLabels(this.text, labelText(own));
  }

  private textWithout(own: Labels): string {
    let text = '';
    for (const [name, value] of this.values) {
      const isReplaced = Object.hasOwn(own, name) && own[name] !== undefined;
      if (!isReplaced) text = joinLabels(text, pairText(name, value));
    }
    return text;
  }
}

/** A name has letters, digits and underscores. It starts neither with a digit nor with `__`, as `__name__` does. */
const validName = (name: string): string => name.replace(/\W/g, '_').replace(/^(?:_+|(?=\d)|$)/, '_');

const PLAIN = /^[^\\"\n]*$/;
const escapeValue = (text: string): string =>
  PLAIN.test(text) ? text : text.replace(/\\/g, '\\\\').replace(/"/g, '\\"').replace(/\n/g, '\\n');

const pairText = (name: string, value: string): string => `${name}="${escapeValue(value)}"`;
