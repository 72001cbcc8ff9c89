import js from "@eslint/js";

export default [
  { ignores: ["target"] },
  js.configs.recommended,
  // tsc finds undefined names, and knows those of Node.
  { rules: { "eqeqeq": "error", "no-undef": "off", "no-var": "error", "prefer-const": "error" } },
];
