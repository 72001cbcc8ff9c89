client: {callee: stock, rate: 40, length: 90}
services:
  stock: {instances: 3, p50: 50, p99: 150, streams: 1}
