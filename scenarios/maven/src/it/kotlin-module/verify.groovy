def java = [System.getProperty('java.home'), 'bin', 'java'].join(File.separator)
def classes = ['app/target/classes', 'app/target/dependency/*'].join(File.pathSeparator)
def process = new ProcessBuilder(java, '-cp', classes, 'MainKt').directory(basedir).redirectErrorStream(true).start()
def output = process.inputStream.text
assert process.waitFor() == 0 : output
assert output.contains('attempts: 4')
