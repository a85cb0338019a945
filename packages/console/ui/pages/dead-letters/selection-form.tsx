import { Search } from 'lucide-react';
import { Field, FormValues } from '../../components/fields';
import { localTime } from '../../format';
import { t } from '../../i18n';
import { useUrlState } from '../../links';

/** The conditions in the URL, as the server takes them. */
export interface Selection {
  readonly id?: string | undefined;
  readonly key?: string | undefined;
  readonly reason?: string | undefined;
  readonly beginMs?: number | undefined;
  readonly endMs?: number | undefined;
}

/** The fields show whole seconds, and the last of them is included. */
const REST_OF_SECOND_MS = 999;

export function useSelection(): Selection {
  const [{ id, key, reason, from, until }] = useUrlState();
  const msOf = (text: string | undefined): number | undefined => (text ? Number(text) : undefined);
  return {
    id: id || undefined,
    key: key || undefined,
    reason: reason || undefined,
    beginMs: msOf(from),
    endMs: msOf(until),
  };
}

export function SelectionForm() {
  const [, setState] = useUrlState();
  const { id, key, reason, beginMs, endMs } = useSelection();
  const submit = (values: FormValues): void => {
    const timeOf = (name: string, addedMs: number): string | undefined =>
      values.optional(name) && String(new Date(values.text(name)).getTime() + addedMs);
    setState({
      id: values.text('id').trim() || undefined,
      key: values.optional('key'),
      reason: values.optional('reason'),
      from: timeOf('from', 0),
      until: timeOf('until', REST_OF_SECOND_MS),
    });
  };
  const timeField = (ms: number | undefined) => ({
    type: 'datetime-local',
    step: 1,
    defaultValue: ms ? localTime(ms) : '',
  });
  return (
    <form
      className="card search-form"
      onSubmit={(event) => {
        event.preventDefault();
        submit(new FormValues(event.currentTarget));
      }}
    >
      <Field label={t('Last error contains')} name="reason" defaultValue={reason} />
      <Field label={t('Key')} name="key" defaultValue={key} />
      <Field label={t('Message ID')} name="id" defaultValue={id} />
      <Field label={t('From')} name="from" {...timeField(beginMs)} />
      <Field label={t('Until')} name="until" {...timeField(endMs)} />
      <button>
        <Search />
        {t('Search')}
      </button>
    </form>
  );
}
