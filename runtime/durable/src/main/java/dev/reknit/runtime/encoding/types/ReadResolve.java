package dev.reknit.runtime.encoding.types;

import dev.reknit.runtime.encoding.StateReadException;
import dev.reknit.runtime.internal.ClassCache;
import java.io.IOException;
import java.io.Serializable;
import java.lang.reflect.Method;
import java.util.Optional;

/** Calls {@code readResolve} on the recovered objects of a record, or of a woven class with only final saved fields. */
final class ReadResolve {
    /** Empty if the class has no such method, or if an {@code AfterRecovery} method takes its place. */
    private static final ClassValue<Optional<Method>> METHODS = new ClassCache<>() {
        @Override
        protected Optional<Method> computeValue(Class<?> type) {
            return Optional.ofNullable(SerialClass.inherited(type, "readResolve"))
                    .filter(_ -> Serializers.of(type).descriptor().isFixed())
                    .filter(_ -> !AfterRecoveryStep.of(type).hasCallbacks());
        }
    };

    private ReadResolve() {}

    /** Returns the object that takes the place of one that has just been created from its saved fields. */
    static Object apply(Object made, StateReader from) {
        Method method =
                made instanceof Serializable ? METHODS.get(made.getClass()).orElse(null) : null;
        if (method == null) {
            return made;
        }
        if (!Serializers.isInline(made)) {
            boolean _ = from.foundEager(); // The method may use the parts of the object.
            from.finishParts();
        }
        String name = "The method readResolve of " + made.getClass().getName();
        String remedy = ". Give the class an @AfterRecovery method, which recovery then calls instead.";
        Object resolved;
        try {
            resolved = SerialClass.call(method, made);
        } catch (IOException | RuntimeException e) {
            throw new StateReadException(name + " rejects its saved state: " + e + remedy, e);
        }
        if (resolved == null
                || !Serializers.of(resolved.getClass()).descriptor().isFixed()) {
            throw new StateReadException(name + " returns null, or an object with fields that are not final" + remedy);
        }
        if (resolved != made) {
            from.graph().noteDiffersFromStored();
        }
        return resolved;
    }
}
