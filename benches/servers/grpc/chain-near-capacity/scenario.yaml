client: {callee: front, rate: 78, length: 90}
services:
  front: {instances: 1, p50: 10, p99: 30, callee: order}
  order: {instances: 1, p50: 15, p99: 45, callee: stock}
  stock: {instances: 3, p50: 60, p99: 180, slots: 2}
