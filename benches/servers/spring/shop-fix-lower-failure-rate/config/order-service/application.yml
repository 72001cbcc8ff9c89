spring:
  application:
    name: order-service
  profiles:
    active: ${APP_PROFILE:prod}
  datasource:
    url: jdbc:postgresql://${DB_HOST:postgres}:${DB_PORT:21432}/orders
    username: shop
    hikari:
      maximum-pool-size: 2
      connection-timeout: 3000
  cloud:
    openfeign:
      client:
        config:
          default:
            connect-timeout: 500
            read-timeout: 500
          inventory-service:
            url: ${INVENTORY_URL:http://inventory-service:21002}
          payment-service:
            url: ${PAYMENT_URL:http://payment-service:21003}
            read-timeout: ${PAYMENT_TIMEOUT_MS:1500}

server:
  port: 21001

management:
  endpoints:
    web:
      exposure:
        include: health,prometheus
  metrics:
    tags:
      application: ${spring.application.name}

resilience4j:
  circuitbreaker:
    configs:
      default:
        register-health-indicator: true
        sliding-window-size: 20
        minimum-number-of-calls: 10
        failure-rate-threshold: 50
        wait-duration-in-open-state: 10s
        permitted-number-of-calls-in-half-open-state: 3
        automatic-transition-from-open-to-half-open-enabled: true
    instances:
      inventoryService:
        base-config: default
      paymentService:
        baseConfig: default
        failure-rate-threshold: 15
        wait-duration-in-open-state: 15s
  retry:
    configs:
      default:
        max-attempts: 3
        wait-duration: 200ms
        ignore-exceptions:
          - io.github.resilience4j.circuitbreaker.CallNotPermittedException
    instances:
      inventoryService:
        base-config: default
        max-attempts: 2
      paymentService:
        base-config: default
        enable-exponential-backoff: true
        exponential-backoff-multiplier: 2
