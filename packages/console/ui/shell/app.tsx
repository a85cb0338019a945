import { Route, Switch } from 'wouter';
import { useSession } from '../api';
import { Page } from '../components/page';
import { Empty, Loaded } from '../components/states';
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

export function App() {
  // Renders everything again, so that other components need not follow these.
  useStore(language);
  useStore(theme);
  return (
    <Loaded query={useSession()}>
      {(session) =>
        session.login && session.user === undefined ? (
          <Login />
        ) : (
          <Layout>
            <Views />
          </Layout>
        )
      }
    </Loaded>
  );
}

function Views() {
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
