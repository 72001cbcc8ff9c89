const cluster = /** @type {import('node:cluster').Cluster} */ (
  /** @type {unknown} */ (require('node:cluster'))
);
const dns = require('node:dns');

const { env } = process;

// Compose's host names, on loopback.
const { lookup } = dns;
Object.assign(dns, {
  /** @type {(host: string, ...rest: unknown[]) => void} */
  lookup: (host, ...rest) =>
    Reflect.apply(lookup, dns, [['auth', 'redis'].includes(host) ? '127.0.0.1' : host, ...rest]),
});

/**
 * Serves in WEB_CONCURRENCY processes, on an inherited socket if there is one.
 * @param {import('express').Express} app
 */
function serve(app) {
  const processes = Number(env.WEB_CONCURRENCY);
  if (processes > 1 && cluster.isPrimary) {
    for (let i = 0; i < processes; i++) cluster.fork();
  } else if (env.LISTEN_FD) {
    app.listen({ fd: Number(env.LISTEN_FD) });
  } else {
    app.listen(Number(env.PORT), '127.0.0.1');
  }
}

const WORDS = `the a cache thread reply build server patch release works fails slowly today never
  with without because upgrade **really** *maybe* \`config\` [docs](/docs) queue kernel`.split(/\s+/);

/**
 * Stands in for a database: the posts of a thread in Markdown, always the same.
 * @param {number} thread
 * @returns {string[]}
 */
function postsOf(thread) {
  let state = thread + 1;
  const word = () => {
    state = (state * 48271) % 2147483647;
    return WORDS[state % WORDS.length];
  };
  /** @param {number} length */
  const text = (length) => Array.from({ length }, word).join(' ');
  const post = () => `### ${text(4)}\n\n> ${text(15)}\n\n${text(50)}\n\n- ${text(6)}\n- ${text(6)}`;
  return Array.from({ length: 10 + (thread % 40) }, post);
}

module.exports = { postsOf, serve };
