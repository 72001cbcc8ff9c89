client: {callee: stock, rate: 40, length: 90}
services:
  stock: {instances: 3, p50: 30, p99: 120}
fault: {kind: kill, instances: [0, 1, 2], at: 15, length: 10}
