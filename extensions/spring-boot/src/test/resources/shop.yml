server: { port: 0, address: 127.0.0.1 }
spring: { main: { banner-mode: off, cloud-platform: none }, cloud: { gateway.server.webflux.enabled: false, openfeign: { circuitbreaker: { enabled: true } } } }
shop: { retries: 4 }
reknit:
  overrides:
    retry: { max-retries: "${shop.retries}", delay: 0ms, jitter: 0 }
  methods:
    "[dev.reknit.spring.ShopTest$Prices/fetch]":
      circuit-breaker: { request-volume-threshold: 1000 }
    "[dev.reknit.spring.ShopTest$Articles/findById]":
      retry: { max-retries: 1 }
  cloud:
    stock-service: { circuit-breaker: { request-volume-threshold: 1, delay: 1h } }
    "[Demo#get(String,int)]": { retry: { max-retries: 1 } }
  metrics: { tags: { team: shop } }
  weaving: { check: fail }
management:
  endpoints: { web: { exposure: { include: "*" } } }
  endpoint:
    health: { show-details: always }
# Spring Boot 3 would configure web security, of which the class path has only a part.
spring.autoconfigure.exclude:
  - org.springframework.boot.autoconfigure.security.servlet.SecurityAutoConfiguration
  - org.springframework.boot.autoconfigure.security.servlet.SecurityFilterAutoConfiguration
  - org.springframework.boot.actuate.autoconfigure.security.servlet.ManagementWebSecurityAutoConfiguration
spring.cloud.gateway.enabled: false
