import type { Routes } from './route.ts'

export const SERVICE_ROUTES = {} satisfies Routes
