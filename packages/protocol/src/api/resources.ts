import type { Routes } from './route.ts'

export const RESOURCE_ROUTES = {} satisfies Routes
