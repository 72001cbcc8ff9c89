// Reads the settings of a `new` request.

import { NANOS_PER_MS } from "./simulated.js";

/** A mistake in the model. Its message is the reason in the response `error`. */
export class SettingError extends Error {}

/** A value, a map or a list under `with`. It remembers what was read, so that no key is silently ignored. */
export class Setting {
  /** @type {Map<string, Setting>} */
  #children = new Map();
  #path;
  #text = "";
  #isRead = false;

  /** @param {string} path */
  constructor(path) {
    this.#path = path;
  }

  /** @param {string[]} pairs Each is `KEY=VALUE`, and dots join nested keys. */
  static parse(pairs) {
    const root = new Setting("");
    for (const pair of pairs) {
      const [path, text] = pair.split("=");
      let setting = root;
      for (const key of path.split(".")) {
        const child = setting.#children.get(key) ?? new Setting(setting.#path ? `${setting.#path}.${key}` : key);
        setting.#children.set(key, child);
        setting = child;
      }
      // No valid text has a character that is percent-encoded, so none is decoded.
      setting.#text = text;
    }
    return root;
  }

  /** @param {string} reason */
  error(reason) {
    if (!this.#path) return new SettingError(reason);
    // An error can only point at a key directly under `with`, so that key has backquotes of its own.
    const [outermost, ...inner] = this.#path.split(".");
    const place = inner.length > 0 ? `\`${inner.join(".")}\` in \`${outermost}\`` : `\`${outermost}\``;
    return new SettingError(`${place}: ${reason}`);
  }

  get isMap() {
    return this.#text === "";
  }

  /** @param {string} key */
  optional(key) {
    if (!this.isMap) throw this.error("expected a map");
    const child = this.#children.get(key);
    if (child) child.#isRead = true;
    return child;
  }

  /** @param {string} key */
  required(key) {
    const child = this.optional(key);
    if (!child) throw this.error(`${key} is missing`);
    return child;
  }

  /**
   * Reads a map with one key, by the function of that name.
   * @template T
   * @param {Record<string, (setting: Setting) => T>} readers
   */
  variant(readers) {
    const expected = `expected exactly one of the keys ${Object.keys(readers).join(", ")}`;
    for (const [key, child] of this.#children) {
      if (!Object.hasOwn(readers, key)) throw child.error(expected);
    }
    if (this.#children.size !== 1) throw this.error(expected);
    const [key] = this.#children.keys();
    return readers[key](this.required(key));
  }

  list() {
    if (!this.#children.has("0")) throw this.error("expected a list that is not empty");
    return Array.from({ length: this.#children.size }, (_, position) => this.required(String(position)));
  }

  /**
   * @template {string} T
   * @param {readonly T[]} words
   */
  oneOf(words) {
    const word = words.find(word => word === this.#text);
    if (!word) throw this.error(`expected one of ${words.join(", ")}`);
    return word;
  }

  number() {
    if (!/^\d+(\.\d+)?$/.test(this.#text)) throw this.error("expected a number that is not negative");
    return Number(this.#text);
  }

  /** @param {number} least */
  integer(least) {
    if (!/^\d+$/.test(this.#text) || Number(this.#text) < least) throw this.error(`expected a whole number of at least ${least}`);
    return Number(this.#text);
  }

  milliseconds() {
    if (!/^\d+ns$/.test(this.#text)) throw this.error("expected a duration, such as 500ms");
    return parseInt(this.#text) / NANOS_PER_MS;
  }

  /** Throws for the first key below this one that nothing has read. */
  refuseUnread() {
    for (const child of this.#children.values()) {
      if (!child.#isRead) throw child.error("there is no such setting");
      child.refuseUnread();
    }
  }
}
