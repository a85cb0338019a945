import { useApi } from '../../api';
import { Select } from '../../components/fields';
import { HelpLink } from '../../components/help-link';
import { Card, Page } from '../../components/page';
import { t } from '../../i18n';
import { useUrlState } from '../../links';
import { SyncStateChanges } from './sync-state-changes';
import { HISTORY_COUNT, Timeline, WithHistory } from './timeline';

export function FailoversPage() {
  const [{ broker }, setState] = useUrlState();
  const names = useApi('topology', {}).data?.groups.map(({ brokerName }) => brokerName) ?? [];
  return (
    <Page
      title={t('Failovers')}
      subtitle={t('The latest {count} elections and outages, with their cause and loss. Time zone: {zone}', {
        count: HISTORY_COUNT,
        zone: Intl.DateTimeFormat().resolvedOptions().timeZone,
      })}
    >
      <div className="card">
        <div className="toolbar">
          <Select
            label={t('Replica group')}
            value={broker ?? ''}
            onChange={({ target }) => setState({ broker: target.value })}
            options={[['', t('All')], ...names]}
          />
          <HelpLink section="past-incidents" />
        </div>
        <WithHistory brokerName={broker}>{(history) => <Timeline history={history} />}</WithHistory>
      </div>
      <Card title={t('SyncStateSet changes')} note={t('an election also reduces the set to the new master')}>
        <WithHistory brokerName={broker}>{({ changes }) => <SyncStateChanges changes={changes} />}</WithHistory>
      </Card>
    </Page>
  );
}
