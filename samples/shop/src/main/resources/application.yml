reknit:
  overrides:
    retry: { max-retries: 2, delay: 50ms, jitter: 25ms }
    timeout: { value: 1s }
  http:
    enabled: true
    servers:
      "[127.0.0.1]":
        circuit-breaker: { name: supplier, request-volume-threshold: 10, failure-ratio: 0.7, delay: 5s }
  methods:
    "[dev.reknit.samples.shop.Orders/place]":
      retry: { max-retries: 20 }
  stores:
    default:
      folder: "${shop.folder}/store"
      backup: { to: "${shop.folder}/backups", every: 1m, keep: 3 hourly }
  metrics: { tags: { team: shop } }

management:
  endpoints: { web: { exposure: { include: "health,metrics,prometheus,reknit,reknitevents" } } }
  endpoint:
    health: { show-details: always }
  tracing: { sampling: { probability: 1 }, export: { otlp: { enabled: false } } }
  logging: { export: { otlp: { enabled: false } } }

server: { address: 127.0.0.1, shutdown: immediate }   # its database ends at the same moment
shop: { folder: demo-work/shop }
spring:
  main: { banner-mode: off, cloud-platform: none }
  datasource: { url: "${shop.database}" }
  sql: { init: { mode: always } }
  http: { serviceclient: { supplier: { base-url: "${shop.supplier}" } } }
  task: { scheduling: { pool: { size: 2 } } }
