x-app: &app
  build: .
  restart: unless-stopped
  cpuset: "1"

x-env: &env
  NODE_ENV: production
  NODE_OPTIONS: --require @opentelemetry/auto-instrumentations-node/register
  OTEL_EXPORTER_OTLP_ENDPOINT: http://otel-collector:4318

services:
  api:
    <<: *app
    command: node api.js
    ports: ["80:3000"]
    environment:
      <<: *env
      OTEL_SERVICE_NAME: api
      PORT: 3000
      WEB_CONCURRENCY: 1
      REDIS_URL: redis://redis:6379
      AUTH_URL: http://auth:3000
      AUTH_TIMEOUT_MS: 500
      AUTH_RETRIES: 2
      AUTH_RETRY_DELAY_MS: 100
    depends_on: [auth, redis]
    healthcheck:
      test: [CMD, wget, -qO-, "http://localhost:3000/health"]
      interval: 10s

  auth:
    <<: *app
    command: node auth.js
    environment:
      <<: *env
      OTEL_SERVICE_NAME: auth
      PORT: 3000
      WEB_CONCURRENCY: 1

  archiver:
    <<: *app
    command: node archiver.js
    environment:
      <<: *env
      OTEL_SERVICE_NAME: archiver
      REDIS_URL: redis://redis:6379
      WORKER_CONCURRENCY: 3
    depends_on: [redis]

  redis:
    image: redis:7
    cpuset: "1"

  otel-collector:
    image: otel/opentelemetry-collector-contrib
    cpuset: "0"
