// Hashes passwords.
const { scryptSync } = require('node:crypto');
const express = require('express');
const { serve } = require('./common');

const app = express();
app.post('/verify', express.json(), (request, response) => {
  const { user, password } = request.body;
  const hash = scryptSync(password, `salt of ${user}`, 32, { cost: 8192 });
  response.json({ token: hash.toString('hex') });
});

serve(app);
