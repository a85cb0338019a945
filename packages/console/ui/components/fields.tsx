import { useId, type ComponentProps, type ReactNode } from 'react';
import { useSession } from '../api';
import { t } from '../i18n';

interface Labelled {
  readonly label: string;
  readonly hint?: string;
}

function Labelled({ label, hint, children }: Labelled & { children: (props: object) => ReactNode }) {
  const id = useId();
  return (
    <div className="field">
      <label htmlFor={id}>{label}</label>
      {children({ id, 'aria-describedby': hint && `${id}-hint` })}
      {hint && <small id={`${id}-hint`}>{hint}</small>}
    </div>
  );
}

export function Field({ label, hint, ...input }: Labelled & ComponentProps<'input'>) {
  return (
    <Labelled {...{ label, hint }}>
      {(ids) => <input autoComplete="off" spellCheck={false} {...ids} {...input} />}
    </Labelled>
  );
}

export function TextArea({ label, hint, ...input }: Labelled & ComponentProps<'textarea'>) {
  return <Labelled {...{ label, hint }}>{(ids) => <textarea spellCheck={false} {...ids} {...input} />}</Labelled>;
}

/** An option is its value, or a value and a label. */
type Options = readonly (string | readonly [value: string | number, label: string])[];

export function Select({
  label,
  hint,
  options,
  mustBeChosen = false,
  ...select
}: Labelled & ComponentProps<'select'> & { options: Options; mustBeChosen?: boolean }) {
  const pairs = options.map((option) => (typeof option === 'string' ? [option, option] : option));
  return (
    <Labelled {...{ label, hint }}>
      {(ids) => (
        <select required={mustBeChosen} {...ids} {...select}>
          {mustBeChosen && <option value="">{t('Choose…')}</option>}
          {pairs.map(([value, text]) => (
            <option key={value} value={value}>
              {text}
            </option>
          ))}
        </select>
      )}
    </Labelled>
  );
}

export function Check({ label, ...input }: { label: string } & ComponentProps<'input'>) {
  return (
    <label className="check">
      <input type="checkbox" {...input} />
      {label}
    </label>
  );
}

/** The name of a new topic or consumer group, and its cluster. */
export function NameAndCluster({ maxLength }: { maxLength: number }) {
  const cluster = useSession().data?.cluster;
  return (
    <>
      <Field
        label={t('Name')}
        hint={t('Letters, digits, _ and -')}
        name="name"
        required
        pattern="[\w\-%\|]+"
        {...{ maxLength }}
      />
      <Select label={t('Cluster')} name="cluster" required options={cluster ? [cluster] : []} />
    </>
  );
}

/** Typed access to the fields of a submitted form. */
export class FormValues {
  private readonly data: FormData;

  /** @param initial the fields when the form was opened */
  constructor(
    form: HTMLFormElement,
    private readonly initial: FormValues | undefined = undefined,
  ) {
    this.data = new FormData(form);
  }

  /** The part of what `read` returns that the user has changed. The rest may have been changed by others since. */
  changes<T extends object>(read: (values: FormValues) => T): Partial<T> {
    const before: Partial<T> = this.initial === undefined ? {} : read(this.initial);
    const changed = Object.entries(read(this)).filter(
      ([key, value]) => JSON.stringify(value) !== JSON.stringify(before[key as keyof T]),
    );
    return Object.fromEntries(changed) as Partial<T>;
  }

  /** `T` is the caller's claim; the server validates it. */
  text<T extends string = string>(name: string): T {
    return String(this.data.get(name) ?? '') as T;
  }

  optional(name: string): string | undefined {
    return this.text(name) || undefined;
  }

  number<T extends number = number>(name: string): T {
    return Number(this.text(name)) as T;
  }

  flag(name: string): boolean {
    return this.data.has(name);
  }

  /** The checked boxes of this name. */
  all<T extends string>(name: string): T[] {
    return this.data.getAll(name) as T[];
  }

  split(name: string, separator: RegExp): string[] {
    return this.text(name).split(separator).filter(Boolean);
  }
}
