class ScalaClient:
  private var attempts = 0

  @dev.reknit.Retry(maxRetries = 2)
  def call(): Unit =
    attempts += 1
    if attempts < 6 then throw java.io.IOException()
