server:
  port: 21100

spring:
  application:
    name: api-gateway
  cloud:
    discovery:
      client:
        simple:
          instances:
            appointment-service:
              - uri: http://appointment-1:21101
              - uri: http://appointment-2:21102
            patient-service:
              - uri: http://patient-service:21103
    gateway:
      server:
        webflux:
          httpclient:
            connect-timeout: 1000
            response-timeout: 5s
          default-filters:
            - StripPrefix=1
          routes:
            - id: doctors
              uri: lb://appointment-service
              predicates:
                - Path=/api/doctors/**
              filters:
                - CircuitBreaker=doctors
                - name: Retry
                  args:
                    retries: 2
                    methods: GET
                    backoff:
                      firstBackoff: 50ms
                      maxBackoff: 500ms
                      factor: 2
            - id: appointments
              uri: lb://appointment-service
              predicates:
                - Path=/api/appointments/**
              filters:
                - CircuitBreaker=appointments
            - id: patients
              uri: lb://patient-service
              predicates:
                - Path=/api/patients/**
              metadata:
                response-timeout: 2000

resilience4j:
  circuitbreaker:
    configs:
      default:
        sliding-window-size: 50
        minimum-number-of-calls: 20
        failure-rate-threshold: 60
        wait-duration-in-open-state: 5s
        permitted-number-of-calls-in-half-open-state: 5
  timelimiter:
    configs:
      default:
        timeout-duration: 3s
    instances:
      appointments:
        timeout-duration: 4s

management:
  endpoints:
    web:
      exposure:
        include: health,info,prometheus
  metrics:
    tags:
      application: ${spring.application.name}
    distribution:
      percentiles-histogram:
        http.server.requests: true
