import type { Routes } from './route.ts'

export const LEASE_ROUTES = {} satisfies Routes
