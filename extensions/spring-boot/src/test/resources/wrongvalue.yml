reknit:
  overrides:
    retry: { max-retries: many }
  methods:
    "[dev.reknit.spring.StartTest$Mirror/fetsh]": { retry: { max-retries: 2 } }
