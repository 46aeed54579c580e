package dev.reknit.weaver.check.cases;

/** A helper of the application that writes by reflection. */
final class Patches {
    private Patches() {}

    static void apply(Object target, String field, Object value) throws ReflectiveOperationException {
        target.getClass().getDeclaredField(field).set(target, value);
    }
}
