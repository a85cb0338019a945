export { World, type WorldOptions } from './world';
export { SimMachine, type MachineOptions } from './machine';
export { SimDisk } from './disk/disk';
export { PageCache } from './disk/page-cache';
export { MemoryFiles } from './disk/memory-files';
export { MemoryDisk } from './disk/memory-disk';
export { CrashingFiles } from './disk/crashing-files';
export { type NetworkFaults } from './net/wire';
export { Prng } from './prng';
