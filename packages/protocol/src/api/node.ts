import type { Routes } from './route.ts'

export const NODE_ROUTES = {} satisfies Routes
