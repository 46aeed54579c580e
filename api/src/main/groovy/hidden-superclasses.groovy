// No application can name a package-private superclass, so it may be renamed or moved. Its public methods are still
// checked, since the compiler repeats them as bridges in each public subclass.
import japicmp.model.JApiCompatibilityChangeType
import java.lang.reflect.Modifier

for (type in jApiClasses) {
    def before = type.oldClass.present ? type.superclass.oldSuperclass : Optional.empty()
    if (before.present && !Modifier.isPublic(before.get().modifiers)) {
        for (changes in [type.compatibilityChanges, type.superclass.compatibilityChanges]) {
            changes.removeIf { it.type == JApiCompatibilityChangeType.SUPERCLASS_REMOVED }
        }
    }
}
return jApiClasses
