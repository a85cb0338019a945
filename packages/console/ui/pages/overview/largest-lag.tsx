import { Link } from 'wouter';
import { useApi } from '../../api';
import { Card } from '../../components/page';
import { Count } from '../../components/partial';
import { Empty, Loaded } from '../../components/states';
import { Table } from '../../components/table';
import { formatList } from '../../format';
import { t } from '../../i18n';
import { links } from '../../links';

const SHOWN = 5;

export function LargestLag() {
  return (
    <Card title={t('Largest lag')} actions={<Link href="/groups">{t('All groups')}</Link>}>
      <Loaded query={useApi('groups', { sort: 'lag', descending: true })}>
        {({ items }) => (
          <Table
            label={t('Largest lag')}
            rows={items.slice(0, SHOWN)}
            rowKey={({ name }) => name}
            empty={<Empty title={t('No consumer groups')} />}
            columns={[
              {
                header: t('Consumer group'),
                className: 'name',
                cell: ({ name }) => <Link href={links.group(name)}>{name}</Link>,
              },
              { header: t('Topics'), isSecondary: true, cell: ({ topics }) => formatList(topics), className: 'wide' },
              { header: t('Lag'), cell: ({ lag }) => <Count value={lag} />, className: 'number' },
            ]}
          />
        )}
      </Loaded>
    </Card>
  );
}
