export { runScenario, type ScenarioReport } from './scenario/scenario';
export { planScenario, withSiteRestart } from './scenario/deployment-plan';
export { planFeatures, planReplication, withFaults, type ScenarioPlan } from './scenario/scenario-plan';
export { withWorkloads } from './scenario/with-workloads';
export { deploymentMutants } from './mutants/deployment-mutants';
export { detect } from './mutants/detect';
export { Coverage } from './scenario/coverage';
export { workloads } from './workloads';
export type { ReplicaState } from './checks/final-state';
export type { Fault, PlannedFault } from './faults/fault';

// The integration tests reuse these parts of the simulation.
export { StaleRouteSender } from './clients/stale-route-sender';
export { DAMAGES, DAMAGE_LOGS, FILE_KINDS, damageFile, filesByKind, type Damage, type FileKind } from './faults/damage';
export { SimulatedObjectStore } from './faults/simulated-object-store';
export { History } from './history';
export { WireClient } from './clients/wire-client';
