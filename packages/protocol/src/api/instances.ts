import type { Routes } from './route.ts'

export const INSTANCE_ROUTES = {} satisfies Routes
