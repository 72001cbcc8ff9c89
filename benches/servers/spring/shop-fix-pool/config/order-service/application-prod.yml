server:
  tomcat:
    threads:
      max: ${TOMCAT_THREADS:40}
    accept-count: 50

spring:
  datasource:
    hikari:
      maximum-pool-size: ${DB_POOL_SIZE:12}
