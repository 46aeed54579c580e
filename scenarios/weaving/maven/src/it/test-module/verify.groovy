assert new File(basedir, 'build.log').text.contains('Tests run: 1, Failures: 0, Errors: 0')

// What the project delivers has nothing of that.
new File(basedir, 'target/classes/module-info.class').withInputStream {
    def module = java.lang.module.ModuleDescriptor.read(it)
    assert module.requires()*.name().contains('dev.reknit.policies') && !module.requires()*.name().contains('dev.reknit.durable')
    assert module.opens().isEmpty()
}
