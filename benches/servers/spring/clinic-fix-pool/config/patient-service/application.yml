server:
  port: 21103
  tomcat:
    threads:
      max: 30

spring:
  application:
    name: patient-service
  datasource:
    url: jdbc:postgresql://postgres:21532/patients
    username: clinic
    hikari:
      maximum-pool-size: 5
  jpa:
    open-in-view: false
    hibernate:
      ddl-auto: none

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
