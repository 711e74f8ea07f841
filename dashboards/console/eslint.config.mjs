// The paths are relative to the repository's root, where `npm run lint` runs ESLint.
import js from '@eslint/js'
import globals from 'globals'

export default [
  { ignores: ['**/dist/'] },
  js.configs.recommended,
  { languageOptions: { globals: globals.browser } },
  { ignores: ['dashboards/console/page/**', 'examples/**'], languageOptions: { globals: globals.node } },
]
