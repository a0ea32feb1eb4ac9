import type { Routes } from './route.ts'

export const CLUSTER_ROUTES = {} satisfies Routes
