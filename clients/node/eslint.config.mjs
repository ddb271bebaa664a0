import js from "@eslint/js";
import globals from "globals";

export default [
  js.configs.recommended,
  { languageOptions: { globals: globals.nodeBuiltin } },
  { files: ["lib/*.js", "**/*.cjs"], languageOptions: { sourceType: "commonjs" } },
  { files: ["test/hosts/*"], languageOptions: { globals: globals.jest } },
];
