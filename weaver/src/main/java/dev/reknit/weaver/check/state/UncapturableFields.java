package dev.reknit.weaver.check.state;

import dev.reknit.runtime.encoding.types.Remedies;
import dev.reknit.weaver.check.AnnotationUse;
import dev.reknit.weaver.check.Display;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.FieldModel;
import java.util.ArrayList;
import java.util.List;
import net.bytebuddy.jar.asm.Type;

/**
 * Finds the fields of a durable class with which every call would throw, even if the class logs calls: those of a JDK
 * type that cannot be rolled back, such as {@code SecureRandom}, that always have a value.
 *
 * <p>Other fields of such a type need not fail a call, and are left to {@link UnsupportedState}: a field that may
 * be null between calls, an argument, which may be an injected bean, and a field of a part, which a call need not copy.
 */
public final class UncapturableFields {
    private UncapturableFields() {}

    /** Returns a sentence with a remedy for each such field of a durable class and its superclasses. */
    public static List<String> of(AnnotationUse durable) {
        List<String> found = new ArrayList<>();
        for (ClassModel type : durable.index().withSuperclasses(durable.type())) {
            for (FieldModel each : type.fields()) {
                Type declared = Type.getType(each.descriptor());
                if (State.has(each)
                        && declared.getSort() == Type.OBJECT
                        && JdkTypes.isUncapturable(declared.getInternalName())
                        && ConstructorCreations.isAlwaysSet(type, each.name(), durable.index())) {
                    String field = type.simpleName() + "." + each.name();
                    found.add(field + " is a " + Display.dotted(declared.getInternalName())
                            + ", which can be neither rolled back nor saved; " + Remedies.UNCAPTURABLE
                            + ", make " + field + " @Ephemeral");
                }
            }
        }
        return found;
    }
}
