const express = require('express');
const { Pool } = require('pg');
const { simulate } = require('./risk');

const pool = new Pool({ connectionString: process.env.DATABASE_URL });
const app = express();
app.get('/healthz', (request, response) => response.send('ok'));
app.get('/tariffs/:region', async (request, response) => {
  try {
    const query = 'SELECT loading, work(about(18)) FROM tariffs WHERE region = $1';
    const [tariff] = (await pool.query(query, [request.params.region])).rows;
    response.json({ loading: tariff.loading, trend: simulate(2) });
  } catch (error) {
    response.status(503).json({ error: error.message });
  }
});
app.listen(+process.env.PORT, '127.0.0.1');
