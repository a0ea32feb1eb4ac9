import type { Routes } from './route.ts'

export const KV_ROUTES = {} satisfies Routes
