import { useState } from 'react';
import { Link } from 'wouter';
import { useApi, type InputOf } from '../../api';
import { Card, Page } from '../../components/page';
import { Empty, Loaded } from '../../components/states';
import { t } from '../../i18n';
import { links, oneOf, useUrlState } from '../../links';
import { LiveTail } from './live-tail';
import { MessageTable } from './message-table';
import { ScanResults } from './scan-results';
import { MODES, SearchForm, type Mode } from './search-form';
import { SendAction } from './send-action';

/** Not this machine's time, which may be behind a broker's. */
const NO_END = Number.MAX_SAFE_INTEGER;

export function MessagesPage() {
  const [state] = useUrlState();
  const { topic, value = '', from, to, broker = '', queue, offset } = state;
  const by = oneOf(Object.keys(MODES) as [Mode, ...Mode[]], state['by']);
  const period = { beginMs: Number(from ?? 0), endMs: Number(to ?? NO_END) };
  const [repeats, setRepeats] = useState(0);
  const results = () => {
    if (!topic) {
      return (
        <div className="card">
          <Empty
            title={t('Choose a topic')}
            hint={t(
              'Find messages by ID, key, tag, time or offset, or follow them live. A full search also finds text in bodies.',
            )}
          />
        </div>
      );
    }
    if (by === 'tail') return <LiveTail key={topic} topic={topic} />;
    if (by === 'scan') {
      const { tag, key, body } = state;
      const filter = { topic, ...period, tag, key, body };
      return <ScanResults key={`${repeats} ${links.messages(state)}`} filter={filter} />;
    }
    if (by === 'newest') return <Results input={{ by, topic }} />;
    if (by === 'time') return <Results input={{ by, topic, ...period }} />;
    if (by === 'offset') {
      return <Results input={{ by, topic, brokerName: broker, queueId: Number(queue), offset: Number(offset) }} />;
    }
    return <Results input={{ by, topic, value }} />;
  };
  return (
    <Page title={t('Messages')} actions={<SendAction topic={topic ?? ''} />}>
      <SearchForm key={links.messages(state)} state={state} by={by} onRepeat={() => setRepeats(repeats + 1)} />
      {results()}
    </Page>
  );
}

/** The scan that pages through what a limited search has left out. */
function scanOf(input: InputOf<'messages'>): string {
  const [from, to] = input.by === 'time' ? [input.beginMs, input.endMs] : [0, NO_END];
  const condition = input.by === 'tag' || input.by === 'key' ? { [input.by]: input.value } : {};
  return links.messages({ topic: input.topic, by: 'scan', from, to: to === NO_END ? undefined : to, ...condition });
}

function Results({ input }: { input: InputOf<'messages'> }) {
  const query = useApi('messages', input, { everyMs: false });
  const { items = [], limit = Infinity } = query.data ?? {};
  const note = items.length >= limit ? t('limited to {count}', { count: limit }) : query.data && items.length;
  return (
    <Card
      title={t('Results')}
      note={note}
      actions={items.length >= limit && <Link href={scanOf(input)}>{t('Page through all messages')}</Link>}
    >
      <Loaded query={query}>
        {() => (
          <MessageTable
            rows={items}
            empty={<Empty title={t('No messages')} hint={t('Nothing matches the search.')} />}
          />
        )}
      </Loaded>
    </Card>
  );
}
