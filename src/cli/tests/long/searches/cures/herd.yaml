run: {duration: 2m}
policies: {p: [{retry: {attempts: 50, backoff: 1s, retry_on: [timeout, rejected]}}, {timeout: 2s}]}
services: {hub: {workers: 10000, cores: 2, endpoints: {join: [{compute: 20ms}]}}}
workloads: {u: {target: hub.join, policy: p, batch: {size: 600, at: 1s}}}
