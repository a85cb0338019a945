import { Route, Switch, useLocation } from 'wouter';
import { useSeesCluster, useSession } from '../api';
import { Page } from '../components/page';
import { Empty, Loaded, Notice } from '../components/states';
import { t } from '../i18n';
import { AccessPage } from '../pages/access/access-page';
import { DeadLetterGroupsPage } from '../pages/dead-letters/groups-page';
import { DeadLettersPage } from '../pages/dead-letters/queue-page';
import { GroupPage } from '../pages/groups/group-page';
import { GroupsPage } from '../pages/groups/groups-page';
import { LiteTopicsPage } from '../pages/lite-topics/lite-topics-page';
import { MessagePage } from '../pages/messages/message-page';
import { MessagesPage } from '../pages/messages/messages-page';
import { OverviewPage } from '../pages/overview/overview-page';
import { TopicPage } from '../pages/topics/topic-page';
import { TopicsPage } from '../pages/topics/topics-page';
import { BrokerPage } from '../pages/topology/broker-page';
import { FailoversPage } from '../pages/topology/failovers-page';
import { TopologyPage } from '../pages/topology/topology-page';
import { language, theme } from '../preferences';
import { useStore } from '../store';
import { Layout } from './layout';
import { Login } from './login';
import { sectionOf } from './sections';

export function App() {
  // Renders everything again, so that other components need not follow these.
  useStore(language);
  useStore(theme);
  const query = useSession(true);
  const session = query.data;
  if (session === undefined) return <Loaded query={query}>{() => null}</Loaded>;
  if (session.login && session.user === undefined) return <Login />;
  return (
    <Layout key={session.user}>
      <Views />
    </Layout>
  );
}

function Views() {
  const section = sectionOf(useLocation()[0]);
  if (!useSeesCluster() && section?.needsCluster) {
    return (
      <Page title={t(section.label)}>
        <Notice tone="neutral" title={t('This page needs the permission Get on the cluster.')} />
      </Page>
    );
  }
  return (
    <Switch>
      <Route path="/" component={OverviewPage} />
      <Route path="/topology" component={TopologyPage} />
      <Route path="/topology/broker" component={BrokerPage} />
      <Route path="/failovers" component={FailoversPage} />
      <Route path="/topics" component={TopicsPage} />
      <Route path="/topics/:name">{({ name }) => <TopicPage name={name} />}</Route>
      <Route path="/lite-topics" component={LiteTopicsPage} />
      <Route path="/groups" component={GroupsPage} />
      <Route path="/groups/:name">{({ name }) => <GroupPage name={name} />}</Route>
      <Route path="/messages" component={MessagesPage} />
      <Route path="/messages/view" component={MessagePage} />
      <Route path="/dead-letters" component={DeadLetterGroupsPage} />
      <Route path="/dead-letters/:group">{({ group }) => <DeadLettersPage group={group} />}</Route>
      <Route path="/access" component={AccessPage} />
      <Route>
        <Page title={t('Not found')}>
          <div className="card">
            <Empty title={t('There is no such page')} />
          </div>
        </Page>
      </Route>
    </Switch>
  );
}
