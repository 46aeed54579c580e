def run = { String domain ->
    def java = [System.getProperty('java.home'), 'bin', 'java'].join(File.separator)
    def classes = ['app/target/classes', domain, 'app/target/dependency/*'].join(File.pathSeparator)
    def process = new ProcessBuilder(java, '-cp', classes, 'it.app.Shop').directory(basedir).redirectErrorStream(true).start()
    def output = process.inputStream.text
    assert process.waitFor() == 0 : output
    output
}

assert new File(basedir, 'app/target/reknit/weave.txt').text.contains('Warnings: 0')
assert run('domain/target/domain-1.jar').contains('payments 1, woven true')
assert run('domain/target/domain-1.jar').contains('payments 2, woven true')
return true
