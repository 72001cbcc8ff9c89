// Keeps a compressed copy of each thread that has changed.
const { promisify } = require('node:util');
const { brotliCompress } = require('node:zlib');
const { Worker } = require('bullmq');
const { BullMQOtel } = require('bullmq-otel');
const { Redis } = require('ioredis');
const { postsOf } = require('./common');

const { env } = process;
const redis = new Redis(String(env.REDIS_URL), { maxRetriesPerRequest: null });
const compress = promisify(brotliCompress);

/** @param {import('bullmq').Job<{thread: number}>} job */
async function archive({ data: { thread } }) {
  const copy = await compress(JSON.stringify(postsOf(thread)));
  await redis.set(`archive:${thread}`, copy.toString('base64'));
}

new Worker('archive', archive, {
  connection: redis,
  concurrency: Number(env.WORKER_CONCURRENCY),
  telemetry: new BullMQOtel({ tracerName: 'forum' }),
});
