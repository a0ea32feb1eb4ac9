# See docs/internals/ci.md.
version: 2
updates:
  # The lock file at the root covers all workspaces.
  - package-ecosystem: npm
    directory: /
    schedule:
      interval: weekly
    versioning-strategy: increase
    groups:
      runtime:
        dependency-type: production
        update-types: [minor, patch]
      development:
        dependency-type: development
        update-types: [minor, patch]
    ignore:
      # The types must be those of the oldest supported Node.
      - dependency-name: '@types/node'
        update-types: ['version-update:semver-major']
      # docs/internals/dependencies.md says why the following packages are held back.
      - dependency-name: '@fontsource-variable/inter'
        update-types: ['version-update:semver-major']
      - dependency-name: js-yaml
        update-types: ['version-update:semver-major']
      - dependency-name: typescript
        update-types: ['version-update:semver-major']
      - dependency-name: '@prefresh/vite'
        update-types: ['version-update:semver-major']
      - dependency-name: '@fastify/swagger-ui'
      - dependency-name: light-my-request

  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: monthly
    groups:
      actions:
        patterns: ['*']
