const axios = require('axios');
const express = require('express');
const { Pool } = require('pg');
const { simulate } = require('./risk');

const { env } = process;
const pool = new Pool({
  connectionString: env.DATABASE_URL,
  max: +env.PG_POOL_MAX,
  connectionTimeoutMillis: +env.PG_CONNECTION_TIMEOUT_MS,
});
const tariffs = axios.create({ baseURL: env.TARIFFS_URL, timeout: +env.TARIFFS_TIMEOUT_MS, proxy: false });
const handle = (handler) => (request, response) =>
  handler(request, response).catch((error) => response.status(503).json({ error: error.message }));

const app = express();
app.get('/healthz', (request, response) => response.send('ok'));

app.get('/policies/:id', handle(async (request, response) => {
  const { id } = request.params;
  const [policy] = (await pool.query('SELECT risks, work(about(6)) FROM policies WHERE id = $1', [id])).rows;
  const claims = await pool.query('SELECT sum(amount), work(about(14)) FROM claims WHERE policy = $1', [id]);
  response.json({ id, claimed: claims.rows[0].sum, reserve: simulate(policy.risks * 2.2) });
}));

app.post('/quotes', express.json(), handle(async (request, response) => {
  const { item } = request.body;
  const [policy] = (await pool.query('SELECT risks, work(about(6)) FROM policies WHERE id = $1', [item])).rows;
  const tariff = (await tariffs.get(`/tariffs/${item % 50}`)).data;
  const premium = tariff.loading * simulate(policy.risks * 7.5);
  const client = await pool.connect();
  try {
    await client.query('BEGIN');
    await client.query('INSERT INTO quotes SELECT $1, $2, work(about(12))', [item, premium]);
    await client.query('INSERT INTO audit SELECT $1, work(about(8))', [item]);
    await client.query('COMMIT');
  } finally {
    client.release();
  }
  response.status(201).json({ premium });
}));

app.listen(+env.PORT, '127.0.0.1');
