// Paths are relative to `src`, from where `check` runs the linter.
import js from "@eslint/js";
import globals from "globals";

// Names from models must stay text.
const MARKUP = ["innerHTML", "outerHTML", "insertAdjacentHTML", "setHTMLUnsafe"];

export default [
  js.configs.recommended,
  {
    languageOptions: { globals: globals.browser },
    rules: {
      "eqeqeq": "error",
      "no-eval": "error",
      "no-new-func": "error",
      "no-restricted-properties": ["error", ...MARKUP.map(property => ({ property }))],
      "no-var": "error",
      "prefer-const": "error",
    },
  },
  { files: ["ui/browser/**"], languageOptions: { globals: globals.node } },
];
