booking:
  providers: http://127.0.0.1:9001, http://127.0.0.1:9002
server:
  address: 127.0.0.1
spring:
  http:
    clients: { connect-timeout: 2s, read-timeout: 5s }
management:
  endpoints: { web: { exposure: { include: "health,prometheus" } } }
---
spring.config.activate.on-profile: "!shared"
reknit:
  stores:
    default:
      folder: store
      backup: { to: backups, every: 1h, keep: "within 2d, 7 daily" }
---
spring.config.activate.on-profile: shared
reknit:
  stores:
    default: { type: jdbc, url: "${DB}", shared: on }
