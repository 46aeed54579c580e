reknit:
  configs:
    default:                         # fills in what an annotation leaves out
      retry: { max-retries: 5, delay: 250ms }
      timeout: { value: 2s }
  methods:                           # overrides one method or class; in quotes and brackets
    "[com.acme.shop.Prices/fetch]": { retry: { max-retries: 2 } }
  stores:
    default: { folder: data/shop }
management:
  endpoints: { web: { exposure: { include: "health,metrics,reknit,reknitevents" } } }
