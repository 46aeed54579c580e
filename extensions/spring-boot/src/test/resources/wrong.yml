reknit:
  overrides:
    retry: { max-retrys: 5 }
    timeot: { value: 2s }
  metrix: { enabled: true }
  methods:
    com.acme.Mirror/fetch: { retry: { max-retries: 2 } }
  weaving: { chek: fail }
  stores: { default: { encrypton: geheim, bakup: { to: backups } } }
  locks: { typ: quorum }
