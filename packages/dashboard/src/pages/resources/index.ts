/**
 * The pages of the inventory. They load on demand, as one script.
 *
 * @module
 */

export { MachinePage } from '../machines/machine.tsx'
export { MachinesPage } from '../machines/machines.tsx'
export { NamespacesPage } from './namespaces.tsx'
export { ResourcePage } from './resources.tsx'
