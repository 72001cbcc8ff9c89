// The forum: renders threads, and takes logins and replies.
const { gzipSync } = require('node:zlib');
const { default: axios } = require('axios');
const { default: axiosRetry } = require('axios-retry');
const { Queue } = require('bullmq');
const { BullMQOtel } = require('bullmq-otel');
const express = require('express');
const { Redis } = require('ioredis');
const { marked } = require('marked');
const { postsOf, serve } = require('./common');

const { env } = process;
const redis = new Redis(String(env.REDIS_URL));
const archive = new Queue('archive', {
  connection: redis,
  telemetry: new BullMQOtel({ tracerName: 'forum' }),
  defaultJobOptions: { removeOnComplete: true },
});
const auth = axios.create({ baseURL: env.AUTH_URL, timeout: Number(env.AUTH_TIMEOUT_MS) });
axiosRetry(auth, {
  retries: Number(env.AUTH_RETRIES),
  retryDelay: () => Number(env.AUTH_RETRY_DELAY_MS),
  retryCondition: (error) => !error.response,
  shouldResetTimeout: true,
});

/**
 * @param {(request: express.Request, response: express.Response) => Promise<void>} handler
 * @returns {express.RequestHandler}
 */
const handle = (handler) => (request, response) =>
  handler(request, response).catch((error) => response.status(503).json({ error: error.message }));

const app = express();
app.get('/health', (_request, response) => response.send('ok'));

app.get(
  '/threads/:id',
  handle(async (request, response) => {
    const thread = Number(request.params.id);
    const views = await redis.incr(`views:${thread}`);
    const posts = postsOf(thread).map((post) => `<article>${marked.parse(post)}</article>`);
    const page = `<h1>Thread ${thread}, ${views} views</h1>${posts.join('')}`;
    response.type('html').set('Content-Encoding', 'gzip').send(gzipSync(page));
  }),
);

app.post(
  '/login',
  express.json(),
  handle(async (request, response) => {
    const user = request.body.item;
    const { data } = await auth.post('/verify', { user, password: `password of ${user}` });
    await redis.set(`session:${data.token}`, user, 'EX', 3600);
    response.json(data);
  }),
);

app.post(
  '/replies',
  express.json(),
  handle(async (request, response) => {
    const thread = request.body.item;
    await redis.incr(`replies:${thread}`);
    await archive.add('thread', { thread });
    response.sendStatus(201);
  }),
);

serve(app);
