import { Search } from 'lucide-react';
import { useState } from 'react';
import { navigate } from 'wouter/use-browser-location';
import { refresh, useApi } from '../../api';
import { Field, Select } from '../../components/fields';
import { localTime } from '../../format';
import { t } from '../../i18n';
import { links } from '../../links';

export const MODES = {
  newest: 'Newest',
  tail: 'Live tail',
  scan: 'Full search',
  id: 'Message ID',
  key: 'Key',
  tag: 'Tag',
  time: 'Time',
  offset: 'Offset',
} as const;
export type Mode = keyof typeof MODES;
type State = Readonly<Record<string, string | undefined>>;

/** Writes the search to the URL, with times in epoch ms so that a link means the same in every time zone. */
function submit(form: HTMLFormElement, onRepeat: () => void): void {
  const { topic = '', from, to, ...fields } = Object.fromEntries(new FormData(form)) as Record<string, string>;
  const url = links.messages({
    topic: topic.trim(),
    ...fields,
    from: from && Date.parse(from),
    to: to && Date.parse(to) + 999,
  });
  if (url === location.pathname + location.search) {
    refresh();
    onRepeat();
  } else {
    navigate(url);
  }
}

export function SearchForm({ state, by: shown, onRepeat }: { state: State; by: Mode; onRepeat: () => void }) {
  const [by, setBy] = useState(shown);
  const [topic, setTopic] = useState(state['topic'] ?? '');
  const suggested =
    useApi('topics', { search: topic, kind: topic === '' ? 'application' : 'all' }, { everyMs: false, keep: true }).data
      ?.items ?? [];
  return (
    <form
      className="card search-form"
      onSubmit={(event) => {
        event.preventDefault();
        return submit(event.currentTarget, onRepeat);
      }}
    >
      <Field
        label={t('Topic')}
        name="topic"
        list="topics"
        data-search
        required
        maxLength={255}
        value={topic}
        onChange={({ target }) => setTopic(target.value)}
      />
      <datalist id="topics">
        {suggested.map(({ name }) => (
          <option key={name} value={name} />
        ))}
      </datalist>
      <Select
        label={t('Find by')}
        name="by"
        value={by}
        onChange={({ target }) => setBy(target.value as Mode)}
        options={Object.entries(MODES).map(([mode, label]) => [mode, t(label)])}
      />
      <Criteria
        key={by}
        by={by}
        state={by === shown ? state : {}}
        brokerNames={suggested.find(({ name }) => name === topic)?.brokerNames}
      />
      <button className="primary">
        <Search />
        {t('Search')}
      </button>
    </form>
  );
}

function Criteria({ by, state, brokerNames = [] }: { by: Mode; state: State; brokerNames?: readonly string[] }) {
  const time = (key: string, fallback: string) => {
    const given = new Date(Number(state[key])).getTime();
    const defaultValue = Number.isNaN(given) ? fallback : localTime(Math.max(given, 1));
    return { name: key, type: 'datetime-local', step: 1, defaultValue };
  };
  const whole = (key: string) => ({ name: key, type: 'number', min: 0, required: true, defaultValue: state[key] ?? 0 });
  if (by === 'newest' || by === 'tail') return null;
  if (by === 'time' || by === 'scan') {
    return (
      <>
        <Field label={t('From')} required {...time('from', localTime(Date.now() - 3_600_000))} />
        <Field label={t('Until')} title={t('Empty means now')} {...time('to', '')} />
        {by === 'scan' && (
          <>
            <Field label={t('Tag')} name="tag" defaultValue={state['tag']} />
            <Field label={t('Key')} name="key" defaultValue={state['key']} />
            <Field label={t('Body contains')} name="body" maxLength={1024} defaultValue={state['body']} />
          </>
        )}
      </>
    );
  }
  if (by === 'offset') {
    return (
      <>
        <Select
          label={t('Replica group')}
          name="broker"
          required
          options={[...new Set([state['broker'] ?? [], brokerNames].flat())]}
        />
        <Field label={t('Queue')} {...whole('queue')} />
        <Field label={t('Offset')} {...whole('offset')} />
      </>
    );
  }
  return <Field label={t(MODES[by])} name="value" required defaultValue={state['value']} />;
}
