import { useMutation } from '@tanstack/react-query';
import { LogOut, Menu } from 'lucide-react';
import { useEffect, useRef, useState, type ReactNode } from 'react';
import { Link, useLocation } from 'wouter';
import { ApiError, logOut, useApi, useSeesCluster, useSession } from '../api';
import { Badge } from '../components/page';
import { ErrorNotice, OldData } from '../components/states';
import { Toast } from '../components/toast';
import { t } from '../i18n';
import { ErrorBoundary } from './error-boundary';
import { OutageNotice } from './outage-notice';
import { Brand, Preferences } from './preferences';
import { SECTIONS, sectionOf } from './sections';
import { Shortcuts } from './shortcuts';

const SILENT = 'The console does not respond';
const LOGOUT_FAILED = 'You are still logged in';

export function Layout({ children }: { children: ReactNode }) {
  const [path] = useLocation();
  const sessionQuery = useSession();
  const session = sessionQuery.data;
  const cluster = session?.cluster;
  const seesCluster = useSeesCluster();
  const sections = SECTIONS.filter((section) => seesCluster || !section.needsCluster);
  const logout = useMutation({ mutationFn: logOut });
  const { data: topology, error } = useApi('topology', {}, { enabled: seesCluster, everyMs: 1000 });
  const needsCluster = error instanceof ApiError && error.code === 'CLUSTER_REQUIRED';
  const [isMenuOpen, setMenuOpen] = useState(false);
  const main = useRef<HTMLElement>(null);
  const shownPath = useRef(path);
  useEffect(() => {
    if (shownPath.current === path) return;
    shownPath.current = path;
    setMenuOpen(false);
    scrollTo(0, 0);
    main.current?.focus({ preventScroll: true });
  }, [path]);

  return (
    <div className="layout">
      <header className={isMenuOpen ? 'sidebar open' : 'sidebar'}>
        <a className="skip" href="#main">
          {t('Skip to content')}
        </a>
        <div className="sidebar-top">
          <Brand />
          <button
            type="button"
            className="ghost menu"
            aria-label={t('Menu')}
            aria-expanded={isMenuOpen}
            onClick={() => setMenuOpen(!isMenuOpen)}
          >
            <Menu />
          </button>
        </div>
        <nav>
          {sections.map(({ href, label, icon: Icon }) => (
            <Link key={href} href={href} aria-current={sectionOf(path)?.href === href ? 'page' : undefined}>
              <Icon />
              {t(label)}
            </Link>
          ))}
        </nav>
        <div className="sidebar-bottom">
          {cluster && <small>{`${t('Cluster')}: ${cluster}`}</small>}
          {session?.readOnly && <Badge tone="warning">{t('Read-only')}</Badge>}
          {session?.user !== undefined && (
            <div className="user">
              <span>{session.user}</span>
              <button
                type="button"
                className="ghost"
                aria-label={t('Log out')}
                title={t('Log out')}
                onClick={() => logout.mutate()}
              >
                <LogOut />
              </button>
            </div>
          )}
          <div className="tools">
            <Preferences />
            <Shortcuts sections={sections} />
            <small>v{session?.version}</small>
          </div>
        </div>
      </header>
      <main id="main" ref={main} tabIndex={-1}>
        {logout.error && <ErrorNotice error={logout.error} title={LOGOUT_FAILED} />}
        <OldData query={sessionQuery} cause={SILENT} />
        {seesCluster && topology && <OutageNotice {...topology} />}
        {needsCluster ? <ErrorNotice error={error} /> : <ErrorBoundary key={path}>{children}</ErrorBoundary>}
        <Toast />
      </main>
    </div>
  );
}
