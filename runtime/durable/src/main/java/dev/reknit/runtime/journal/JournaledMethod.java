package dev.reknit.runtime.journal;

import dev.reknit.Durability;
import dev.reknit.Journaled;
import dev.reknit.runtime.encoding.ParameterTypes;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodType;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.stream.Collectors;

/**
 * A journaled method of a class, by the name and version that its entries bear.
 *
 * @param number its number in declarations that are made from now on
 * @param handle takes the object and an array of the arguments
 * @param added whether the runtime has added it, so that it reads nothing from outside, and changes nothing that a reader relies on
 * @param label its name in redo records
 * @param storesArguments whether redo records have its arguments
 * @hidden Internal; not part of the API.
 */
public record JournaledMethod(
        int number,
        String name,
        int version,
        Durability durability,
        Method method,
        ParameterTypes generic,
        MethodHandle handle,
        boolean added,
        byte[] label,
        boolean storesArguments) {
    static final MethodType FORM = MethodType.methodType(Object.class, Object.class, Object[].class);

    /**
     * That of a method with the annotation.
     *
     * @param in the class that has or inherits it
     * @param overridden by how many journaled methods. Another method may still call it by {@code super}, so it has entries of its own: those of
     *     {@code super.deposit}
     */
    static JournaledMethod of(
            int number, Method method, Class<?> in, int overridden, MethodHandle direct, boolean added) {
        Journaled journaled = method.getAnnotation(Journaled.class);
        return new JournaledMethod(
                number,
                "super.".repeat(overridden) + (journaled.name().isEmpty() ? method.getName() : journaled.name()),
                journaled.version(),
                journaled.durability(),
                method,
                ParameterTypes.of(method, in),
                direct.asFixedArity()
                        .asSpreader(Object[].class, method.getParameterCount())
                        .asType(FORM),
                added,
                CommitRecord.labelOf(
                        added ? journaled.name() : nameInPackage(method.getDeclaringClass()) + '.' + method.getName()),
                journaled.arguments());
    }

    /** Whether others who read the object have to mind that a call of it is not safe yet. */
    public boolean isAwaitedByReaders() {
        return durability != Durability.ASYNC && !added;
    }

    /** Unlike the simple name, this needs no access to an enclosing class. */
    private static String nameInPackage(Class<?> type) {
        return type.getName().substring(type.getName().lastIndexOf('.') + 1);
    }

    public String descriptor() {
        return MethodType.methodType(void.class, method.getParameterTypes()).toMethodDescriptorString();
    }

    /** As {@link Declaration.DeclaredMethod#signature}. */
    String signature() {
        return descriptor() + generic.text();
    }

    /** What an entry of it says that it is of. */
    String entry() {
        return "\"" + name + "\" version " + version;
    }

    @Override
    public String toString() {
        return method.getDeclaringClass().getSimpleName()
                + Arrays.stream(method.getParameterTypes())
                        .map(Class::getSimpleName)
                        .collect(Collectors.joining(",", "." + method.getName() + "(", ")"));
    }
}
