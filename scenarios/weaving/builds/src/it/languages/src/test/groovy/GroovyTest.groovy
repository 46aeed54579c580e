class GroovyTest {
    def client = new GroovyClient()

    @org.junit.Test
    @dev.reknit.Retry(maxRetries = 1)
    void retries() {
        client.call()
    }
}
