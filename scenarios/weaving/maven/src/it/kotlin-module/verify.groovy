def java = [System.getProperty('java.home'), 'bin', 'java'].join(File.separator)
for (folder in ['app/target/classes', 'app/target/explicit/classes']) {
    def classes = [folder, 'app/target/dependency/*'].join(File.pathSeparator)
    def process = new ProcessBuilder(java, '-cp', classes, 'MainKt').directory(basedir).redirectErrorStream(true).start()
    def output = process.inputStream.text
    assert process.waitFor() == 0 : output
    assert output.contains('attempts: 4')
    assert !new File(basedir, folder + '/Excluded.class').getText('ISO-8859-1').contains('reknit$')
}
