export { accessOf, environmentOf, type Access, type AccessFlags } from './access';
export { isSafeToStop, type StoppedNode } from './is-safe-to-stop';
