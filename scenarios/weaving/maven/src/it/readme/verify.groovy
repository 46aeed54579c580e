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

// The path for calls needs no store.
String first = run('Greeting')
assert first.contains('Hello')
assert first.count('code=ATTEMPT_FAILED method=Greeting.greeting() attempt=') == 2
assert first.contains('code=CALL_RECOVERED method=Greeting.greeting() attempts=3')
assert !new File(basedir, 'reknit-store').exists()

assert run('Visits').contains('visit 1')
assert run('Visits').contains('visit 2')

assert run('Quotes', 'invoker.properties').contains('invoker.goals')
