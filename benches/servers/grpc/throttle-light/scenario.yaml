client: {callee: stock, rate: 40, length: 90}
services:
  stock: {instances: 3, p50: 30, p99: 120, unavailable: 0.1}
