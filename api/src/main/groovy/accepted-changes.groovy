// Removes the accepted changes from japicmp's result. See docs/contribute/releasing.md.
// The upgrade guide lists each deliberate break beside its step, as Type, Type.field or Type.method(Parameter, ...).
def guide = new File(System.getProperty('maven.multiModuleProjectDirectory'), 'CHANGELOG.md').getText('UTF-8')
def listed = (guide =~ /<!-- breaks api (.+?) -->/).collect { it[1] } as Set
def broken = [] as Set
def simple = { String name -> name.replaceFirst(/.*[.]/, '').replace('$', '.') }
def breaks = { element, String name ->
    if (element.binaryCompatible && element.sourceCompatible) {
        return false
    }
    broken << name
    name in listed
}
def parameters = { member -> member.parameters.collect { simple(it.type) }.join(', ') }
jApiClasses.removeIf { type ->
    def name = simple(type.fullyQualifiedName)
    if (type.newClass.present) {
        type.fields.removeIf { breaks(it, name + '.' + it.name) }
        type.methods.removeIf { breaks(it, name + '.' + it.name + '(' + parameters(it) + ')') }
        type.constructors.removeIf { breaks(it, name + '(' + parameters(it) + ')') }
    }
    breaks(type, name)
}
if (listed - broken) {
    throw new IllegalStateException("CHANGELOG.md lists ${listed - broken} as broken, but japicmp finds no such change.")
}
def unlisted = broken - listed
// A type is incompatible as soon as one of its members is, so name only that member.
unlisted.findAll { name -> !unlisted.any { it.startsWith(name + '.') || it.startsWith(name + '(') } }
        .each { println "Restore it, or add <!-- breaks api $it --> to its upgrade step in CHANGELOG.md." }
return jApiClasses
