package dev.reknit.weaver.model;

/** Recognizes classes with a custom serialized form, which the runtime uses to save library objects. */
public final class SerialForms {
    private SerialForms() {}

    /** Returns whether a class in the state of a durable class has the serialized form of a library. */
    public static boolean isOfLibrary(ClassModel type, ClassModel durable, ClassIndex index) {
        Application application = Application.of(index, durable.name());
        return index.withSuperclasses(type).stream()
                .anyMatch(each -> isDefined(each, index) && !application.weaves(each));
    }

    /** Returns whether a class declares or inherits a custom serialized form. */
    public static boolean isDefined(ClassModel type, ClassIndex index) {
        if (!index.isSubtype(type.name(), "java/io/Serializable").orElse(false)) {
            return false;
        }
        boolean found = index.isSubtype(type.name(), "java/io/Externalizable").orElse(false);
        for (ClassModel each : index.withSuperclasses(type)) {
            found |= each.method("writeObject", "(Ljava/io/ObjectOutputStream;)V")
                            .isPresent()
                    || each.method("readObject", "(Ljava/io/ObjectInputStream;)V")
                            .isPresent()
                    || each.method("writeReplace", "()Ljava/lang/Object;").isPresent()
                    || each.method("readResolve", "()Ljava/lang/Object;").isPresent();
        }
        return found;
    }
}
