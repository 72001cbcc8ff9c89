client: {callee: stock, rate: 40, length: 90, channels: 8}
services:
  stock: {instances: 1, p50: 30, p99: 120}
fault: {kind: kill, instances: [0], at: 15, length: 30}
