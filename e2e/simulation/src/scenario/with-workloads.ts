import { workloads } from '../workloads';
import { AT_HIGH_RATE } from './deployment-plan';
import type { ScenarioPlan } from './scenario-plan';

/** Replaces the drawn workloads, and adapts the settings to the new ones. */
export function withWorkloads(plan: ScenarioPlan, names: readonly string[]): ScenarioPlan {
  const required = workloads.flatMap(({ name, requires }) => (requires && names.includes(name) ? [requires] : []));
  // The others have handlers that are slow on purpose, and could not drain such a backlog in time.
  const allowsHighRate = names.every((name) => AT_HIGH_RATE.includes(name));
  const kept = plan.settings.filter((setting) => setting !== 'high-rate' || allowsHighRate);
  return { ...plan, workloads: names, settings: [...new Set([...kept, ...required])] };
}
