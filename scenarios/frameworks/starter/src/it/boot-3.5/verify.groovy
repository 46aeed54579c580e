def java = [System.getProperty('java.home'), 'bin', 'java'].join(File.separator)
def shop = new ProcessBuilder(java, '-XX:TieredStopAtLevel=1', '-jar', 'target/shop-1.jar', '--server.port=0', '--server.address=127.0.0.1')
        .directory(basedir)
        .redirectErrorStream(true)
        .start()
def log = new StringBuilder()
try {
    def output = shop.inputReader()
    def port = null
    while (port == null) {
        def line = output.readLine()
        assert line != null : log
        log.append(line).append('\n')
        port = (line =~ /Tomcat started on port (\d+)/).with { it.find() ? it.group(1) : null }
    }
    def get = { String path -> new URL("http://127.0.0.1:$port$path").text }

    assert get('/price') == '995'
    assert get('/actuator/health').contains('"status":"UP"')
    assert get('/actuator/metrics/ft.retry.retries.total').contains('"value":2.0')
    def reknit = get('/actuator/reknit')
    assert reknit.contains('"method":"fetch()"')
    assert reknit.contains('{"attribute":"maxRetries","value":"2","from":"reknit.methods[com.acme.shop.Prices/fetch].retry.max-retries in application.yml:7"}')
    assert reknit.contains('{"attribute":"delay","value":"250ms","from":"reknit.configs.default.retry.delay in application.yml:4"}')
    assert get('/actuator/reknitevents').contains('CALL_RECOVERED')
    assert !log.contains('not woven') : log
} finally {
    shop.destroy()
}
