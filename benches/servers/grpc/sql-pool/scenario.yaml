client: {callee: stock, rate: 40, length: 90}
services:
  stock: {instances: 1, p50: 55, p99: 165, pool: 3}
