// Compose's host names, on loopback.
const dns = require('dns');
const { lookup } = dns;
dns.lookup = (host, ...rest) => lookup(['postgres', 'tariffs'].includes(host) ? '127.0.0.1' : host, ...rest);
