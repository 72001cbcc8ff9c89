x-app: &app
  build: .
  restart: unless-stopped
  cpuset: "1"

x-env: &env
  OTEL_EXPORTER_OTLP_ENDPOINT: http://otel-collector:4318
  OTEL_EXPORTER_OTLP_PROTOCOL: http/protobuf
  REDIS_URL: redis://redis:6379/0

services:
  web:
    <<: *app
    command: opentelemetry-instrument gunicorn --workers 2 --threads 8 --bind 0.0.0.0:8000 web:app
    ports: ["80:8000"]
    environment:
      <<: *env
      OTEL_SERVICE_NAME: web
      CELERY_BROKER_URL: redis://redis:6379/1
      IMAGING_URL: http://imaging:8000
      IMAGING_TIMEOUT_MS: 800
      IMAGING_RETRIES: 2
    depends_on: [imaging, redis]
    healthcheck:
      test: [CMD, curl, -f, "http://localhost:8000/health"]
      interval: 10s

  imaging:
    <<: *app
    command: opentelemetry-instrument gunicorn --workers 2 --bind 0.0.0.0:8000 imaging:app
    environment:
      <<: *env
      OTEL_SERVICE_NAME: imaging

  worker:
    <<: *app
    command: opentelemetry-instrument celery --app tasks worker --concurrency 2 --without-mingle --without-gossip
    environment:
      <<: *env
      OTEL_SERVICE_NAME: worker
      CELERY_BROKER_URL: redis://redis:6379/1
    depends_on: [redis]

  redis:
    image: redis:7
    cpuset: "1"

  otel-collector:
    image: otel/opentelemetry-collector-contrib
    cpuset: "0"
