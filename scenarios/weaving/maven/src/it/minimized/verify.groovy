import java.nio.file.FileSystems
import java.nio.file.Files
import java.util.concurrent.TimeUnit
import java.util.zip.ZipFile

def target = new File(basedir, 'target')
def primary = ['store.default.folder=store', 'store.default.backup.to=backups', 'store.default.ship.to=site',
               'store.default.ship.maxLoss=0s', 'locks.folder=locks']
def standby = ['store.default.folder=standby', 'store.default.type=standby', 'store.default.ship.to=site']

def run = { String jar, List settings, String features ->
    def folder = new File(target, jar)
    ['site', 'backups'].each { new File(folder, it).mkdirs() }
    def command = ["${System.getProperty('java.home')}/bin/java", '-XX:TieredStopAtLevel=1', '-XX:+UseSerialGC'] +
            settings.collect { "-Dreknit.$it" } + ['-cp', "../${jar}.jar", 'it.Main'] + features.tokenize()
    def output = new File(folder, 'stdout')
    def process = new ProcessBuilder(command*.toString()).directory(folder)
            .redirectOutput(output).redirectError(ProcessBuilder.Redirect.appendTo(new File(folder, 'stderr'))).start()
    try {
        assert process.waitFor(2, TimeUnit.MINUTES)
    } finally {
        process.destroyForcibly()
    }
    output.readLines()
}

for (jar in ['plain', 'services', 'relocated']) {
    def entries = new ZipFile(new File(target, "${jar}.jar")).withCloseable { it.entries().toList()*.name }
    assert !entries.any { it.endsWith('/cache/SSLSMSAWR.class') } : 'the jar is minimized'

    assert run(jar, primary, 'retry all cached pool guard rollback files durable') ==
            ['retry=3', 'all=3', 'cached=2', 'pool=2', 'guard=3', 'rollback=1', 'files=intact', 'durable=1']
    assert run(jar, standby, 'read') == ['read=1']
}

// Other shrinkers remove classes all the same. Every call then fails with the reason.
def strip = { String jar, List classes ->
    def copy = Files.copy(new File(target, 'plain.jar').toPath(), new File(target, "${jar}.jar").toPath())
    FileSystems.newFileSystem(copy).withCloseable { zip -> classes.each { Files.delete(zip.getPath("${it}.class")) } }
}
def assertFailures = { List lines, List reasons ->
    assert lines.size() == reasons.size()
    [lines, reasons].transpose().each { line, reason -> assert line.contains(' failed: ') && line.contains(reason) }
}

strip('no-policy', ['dev/reknit/runtime/retry/RetryFactory'])
assertFailures(run('no-policy', [], 'retry retry guard'), ['retry.RetryFactory is missing'] * 3)

strip('no-parts', ['backup/BackedUpFactory', 'state/AlternateScope', 'shipping/ShippingDecorator',
                   'shipping/StandbyStoreProvider'].collect { "dev/reknit/runtime/$it" } +
        'com/github/benmanes/caffeine/cache/SSMWW')
assertFailures(run('no-parts', primary, 'files rollback cached durable'),
        ['reknit-backup', 'AlternateScope is missing', 'SSMWW is missing', 'reknit-shipping'])
assertFailures(run('no-parts', standby, 'read'), ['reknit-shipping'])
assert run('no-parts', ['store.default.folder=store'], 'retry read') == ['retry=3', 'read=0']
