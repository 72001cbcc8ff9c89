client: {callee: front, rate: 10, length: 45}
services:
  front: {instances: 1, p50: 10, p99: 30, callee: order}
  order: {instances: 1, p50: 15, p99: 45, callee: stock}
  stock: {instances: 3, p50: 60, p99: 180, slots: 1000}
fault: {kind: kill, instances: [0, 1, 2], at: 15, length: 31}
