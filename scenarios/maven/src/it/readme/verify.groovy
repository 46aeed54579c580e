new File(basedir, 'reknit-store').deleteDir()

def run = { String... program ->
    def java = [System.getProperty('java.home'), 'bin', 'java'].join(File.separator)
    def classes = ['target/classes', 'target/dependency/*'].join(File.pathSeparator)
    def process = new ProcessBuilder([java, '-cp', classes] + program.toList())
            .directory(basedir)
            .redirectErrorStream(true)
            .start()
    def output = process.inputStream.text
    assert process.waitFor() == 0 : output
    output
}

String first = run('Visits')
assert first.contains('Hello, visit 1')
assert first.count('code=ATTEMPT_FAILED method=Visits.greeting() attempt=') == 2
assert first.contains('code=CALL_RECOVERED method=Visits.greeting() attempts=3')
assert run('Visits').contains('Hello, visit 2')

assert run('Quotes', 'invoker.properties').contains('invoker.goals')
