export { accessOf, environmentOf, type Access, type AccessFlags } from './access';
export { isSafeToStop } from './is-safe-to-stop';
