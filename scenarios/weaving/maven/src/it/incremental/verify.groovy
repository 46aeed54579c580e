List<String> builds = new File(basedir, 'build.log').text.split('Scanning for projects').drop(1)
assert builds.size() == 6

assert builds[0].contains('Reknit: 2 methods in 2 classes woven, 4 classes looked at, ')

// The declaration of the module is compiled again each time, since its class file requires more than the compiler is given.
assert builds[1].contains('Reknit: nothing new to weave, 4 classes looked at')

assert builds[2].contains('Reknit: 1 method in 1 class woven, 4 classes looked at')

assert builds[3].contains('Reknit: 2 methods in 2 classes woven, 4 classes looked at')

// Weaving in place makes the compiler plugin see no change.
assert builds[4].contains('Nothing to compile')
assert builds[4].contains('Reknit: nothing new to weave, 0 classes looked at, 4 unchanged')
assert builds[5].contains('Reknit: skipped')

String report = new File(basedir, 'target/reknit/weave.txt').text
assert report.contains('it.Flaky') && report.contains('it.Edited')

// Its source requires the annotations only.
new File(basedir, 'target/classes/module-info.class').withInputStream {
    assert java.lang.module.ModuleDescriptor.read(it).requires()*.name().contains('dev.reknit.policies')
}
