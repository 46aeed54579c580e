// A request starts a run, its process is killed within a step, and a second process finishes the run.
def order = '1' * 32
def approval = '2' * 32
def launcher = [System.getProperty('java.home'), 'bin', 'java'].join(File.separator)

['3.5.16': '1.49.0', '4.0.10': '1.55.0', '4.1.1': '1.62.0', '4.2.0': '1.68.0'].each { boot, openTelemetry ->
    def folder = new File(basedir, "target/$boot")
    new java.util.zip.ZipFile(new File(folder, 'shop-1.jar')).withCloseable {
        assert it.getEntry("BOOT-INF/lib/opentelemetry-api-${openTelemetry}.jar") != null
    }
    def log = []
    def run = { boolean first, String path, String trace, List<String> awaited ->
        def shop = new ProcessBuilder(launcher, '-XX:TieredStopAtLevel=1', "-Dfirst=$first".toString(), '-jar', 'shop-1.jar')
                .directory(folder)
                .redirectErrorStream(true)
                .start()
        shop.onExit().orTimeout(5, java.util.concurrent.TimeUnit.MINUTES).exceptionally { shop.destroyForcibly() }
        try {
            def output = shop.inputReader()
            def from = log.size()
            def await = { String text ->
                while (!log.drop(from).any { it.contains(text) }) {
                    def line = output.readLine()
                    assert line != null : "$boot, $text: ${log.join('\n')}"
                    log << line
                }
                log.drop(from).find { it.contains(text) }
            }
            def port = (await('Tomcat started on port') =~ /on port (\d+)/)[0][1]
            new URL("http://127.0.0.1:$port$path").getText(requestProperties: [traceparent: "00-$trace-${'f' * 16}-01".toString()])
            (awaited + "$path,".toString()).each(await)
        } finally {
            shop.destroyForcibly().waitFor()
        }
    }
    run(true, '/order', order, ['CHARGING'])
    run(false, '/approve', approval, ['end order', 'end shipment'])

    def spans = log.findAll { it.startsWith('SPAN,') }*.split(',').collect {
        [trace: it[1], id: it[2], parent: it[3], name: it[4].replaceAll('.* /', '/'), links: it[5]]
    }
    def tree = { String trace ->
        spans.findAll { it.trace == trace }.collect { span -> "${spans.find { it.id == span.parent }?.name} > $span.name".toString() }.sort()
    }
    println "Spring Boot $boot: ${tree(order)}"
    assert tree(order) == [
            'null > /order',
            '/order > start order',
            'start order > step reserve',
            'step reserve > warehouse',
            'start order > step charge',
            'start order > step charge',
            'start order > receive approval',
            'start order > start shipment',
            'start shipment > step ship',
            'start shipment > end shipment',
            'start order > end order'].sort()
    assert tree(approval) == ['/approve > send approval', 'null > /approve']
    assert spans.size() == 13
    assert spans.find { it.name == 'receive approval' }.links == "[${spans.find { it.name == 'send approval' }.id}]"
    assert log.contains("EVENT,$order,ATTEMPT_FAILED".toString())
    assert !log.any { it.contains('reknit: WARN') }
}
true
