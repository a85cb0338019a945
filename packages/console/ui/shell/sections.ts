import {
  History,
  Layers,
  LayoutDashboard,
  MailSearch,
  MailX,
  MessagesSquare,
  Network,
  ShieldCheck,
  Users,
  type LucideIcon,
} from 'lucide-react';
import type { Text } from '../i18n';

interface Section {
  readonly href: string;
  readonly label: Text;
  readonly icon: LucideIcon;
  /** `g` and then this key opens it. */
  readonly key: string;
  /** It is hidden from a team. */
  readonly needsCluster?: true;
}

/** The navigation. */
export const SECTIONS: readonly Section[] = [
  { href: '/', label: 'Overview', icon: LayoutDashboard, key: 'o' },
  { href: '/topology', label: 'Topology', icon: Network, key: 'b', needsCluster: true },
  { href: '/failovers', label: 'Failovers', icon: History, key: 'f', needsCluster: true },
  { href: '/topics', label: 'Topics', icon: Layers, key: 't' },
  { href: '/lite-topics', label: 'Lite topics', icon: MessagesSquare, key: 'l' },
  { href: '/groups', label: 'Consumer groups', icon: Users, key: 'c' },
  { href: '/messages', label: 'Messages', icon: MailSearch, key: 'm' },
  { href: '/dead-letters', label: 'Dead letters', icon: MailX, key: 'd' },
  { href: '/access', label: 'Access control', icon: ShieldCheck, key: 'a', needsCluster: true },
];

export const sectionOf = (path: string): Section | undefined =>
  SECTIONS.find(({ href }) => href === `/${path.split('/')[1]}`);
