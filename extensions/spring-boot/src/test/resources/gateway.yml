spring:
  main.web-application-type: reactive
  cloud.gateway.server.webflux.routes:
    - { id: stock, uri: "${backend}", predicates: [Path=/stock], filters: [CircuitBreaker=stock] }
    - id: backed
      uri: ${backend}
      predicates: [Path=/backed]
      filters: [{ name: CircuitBreaker, args: { name: stock, fallbackUri: "forward:/spare" } }]
reknit.cloud.stock:
  timeout.value: 100ms
  circuit-breaker: { request-volume-threshold: 1, delay: 10m }
