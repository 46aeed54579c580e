class ScalaTest:
  private val client = ScalaClient()

  @org.junit.Test
  @dev.reknit.Retry(maxRetries = 1)
  def retries(): Unit = client.call()
