import typescript from "typescript-eslint";

const allowForKnownSafeCalls = [{ from: "package", package: "node:test", name: "it" }];

export default [
  ...typescript.configs.recommendedTypeChecked,
  {
    languageOptions: { parserOptions: { projectService: true } },
    rules: { "@typescript-eslint/no-floating-promises": ["error", { allowForKnownSafeCalls }] },
  },
];
