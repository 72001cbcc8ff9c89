server:
  port: ${PORT:21101}
  tomcat:
    threads:
      max: 50

spring:
  application:
    name: appointment-service
  datasource:
    url: jdbc:postgresql://postgres:21532/appointments
    username: clinic
    hikari:
      maximum-pool-size: 5
      connection-timeout: 2500
  jpa:
    hibernate:
      ddl-auto: none
  http:
    client:
      connect-timeout: 500ms
      read-timeout: 1200ms

clinic:
  patient-service:
    url: http://patient-service:21103

resilience4j:
  circuitbreaker:
    instances:
      patientService:
        sliding-window-size: 10
        minimum-number-of-calls: 5
        failure-rate-threshold: 50
        wait-duration-in-open-state: 8s
        permitted-number-of-calls-in-half-open-state: 2
  retry:
    instances:
      patientService:
        max-attempts: 2
        wait-duration: 100ms
        retry-exceptions:
          - org.springframework.web.client.ResourceAccessException
          - org.springframework.web.client.HttpServerErrorException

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
