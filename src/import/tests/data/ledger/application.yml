server: {tomcat: {threads: {max: 40}, accept-count: 20, connection-timeout: 4s}}
spring:
  application: {name: billing}
  datasource: {url: 'jdbc:postgresql://db:5432/billing', hikari: {maximum-pool-size: 8, connection-timeout: 4000}}
  jdbc: {template: {query-timeout: 8}}
  data: {redis: {timeout: 2s}}
  kafka: {bootstrap-servers: 'kafka:9092', consumer: {max-poll-records: 40}, listener: {concurrency: 4}}
  cloud:
    loadbalancer: {retry: {max-retries-on-next-service-instance: 2}}
    openfeign: {client: {config: {stock: {read-timeout: 800}}}, httpclient: {max-connections-per-route: 12}}
eureka: {instance: {lease-renewal-interval-in-seconds: 8}, client: {registry-fetch-interval-seconds: 8}}
resilience4j:
  retry: {instances: {stock: {maxAttempts: 4, waitDuration: 80ms}}, configs: {spare: {maxAttempts: 8}}}
  thread-pool-bulkhead: {instances: {stock: {maxThreadPoolSize: 8, coreThreadPoolSize: 4, queueCapacity: 20}}}
shop: {database: {lock-timeout: 4s}, mail: {rateLimiting: {perSecond: 4}}}
