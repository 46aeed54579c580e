package dev.reknit.runtime.encoding.types;

import dev.reknit.runtime.encoding.StateReadException;
import dev.reknit.runtime.encoding.serializer.Serializer;
import dev.reknit.runtime.encoding.stored.StoredClass;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;

/**
 * Runs the initializers of the fields that were added to a class of a durable state after an object was saved.
 *
 * <p>An {@link dev.reknit.AfterRecovery} method of that class or of the durable class may recognize old objects by
 * their unset fields. A non-final field is then left to that method, unless the durable class sets {@link
 * dev.reknit.Checkpointed#initializeAddedFields}. Recovery is rejected if the field stays unset.
 *
 * @hidden Internal; not part of the API.
 */
public final class AddedFields {
    /** The constant with the fields to which the constructors of a woven class give a value without any argument. */
    private static final String COMPUTED = "reknit$computed";

    /** The constant with the fields whose initializers may yield another value in each process. */
    private static final String VARYING = "reknit$varying";

    private AddedFields() {}

    /**
     * Initializes the added non-final fields of the object that a reader has just loaded.
     *
     * @param isConstructed whether the application's constructor has run, and so has set them
     * @return whether any added field has received a value that has to be saved
     */
    public static boolean initialize(Serializer serializer, Object made, boolean isConstructed, StateReader from) {
        StateTypes types = from.graph().types();
        if (!(serializer instanceof SaveableSerializer) || types.durableClass() == null) {
            return false;
        }
        boolean needsSaving = false;
        // Added final fields were already initialized when the object was created.
        for (int each : from.addedFinals()) {
            needsSaving |= !UnsavedFields.isUnset(serializer.field(each), made);
        }
        for (int each : from.added()) {
            Field field = serializer.field(each);
            if (!isConstructed && isInitialized(field, made.getClass(), types)) {
                FieldInitializers.initialize(field, made);
            }
            needsSaving |= !UnsavedFields.isUnset(field, made);
        }
        return needsSaving;
    }

    /** Returns whether recovery runs the initializer of an added field, in an object of a class that it creates. */
    static boolean isInitialized(Field field, Class<?> holder, StateTypes types) {
        return FieldInitializers.canInitialize(field)
                && (Modifier.isFinal(field.getModifiers())
                        || types.initializesAddedFields()
                        || (types.durableClass() != null && !mayMigrate(holder, types)));
    }

    /**
     * Returns whether an added field whose initializer was not run must not stay unset. That excludes the field of an
     * initializer that cannot run, if an {@link dev.reknit.AfterRecovery} method may have computed null, 0 or false.
     */
    public static boolean isRequired(Field field, Class<?> holder, StateTypes types) {
        return FieldInitializers.canInitialize(field)
                || (UnsavedFields.isListed(field, COMPUTED) && !mayMigrate(holder, types));
    }

    private static boolean mayMigrate(Class<?> holder, StateTypes types) {
        Class<?> durable = types.durableClass();
        return AfterRecoveryStep.of(holder).hasCallbacks()
                || (durable != null && AfterRecoveryStep.of(durable).hasCallbacks());
    }

    /**
     * Rejects the added fields of a stored class to which each member of a cluster would give a value of its own.
     *
     * @throws StateReadException if there is such a field
     */
    public static void checkAlikeOnReplicas(StoredClass stored, StateTypes types) {
        FieldMapping mapping = ResolvedClass.of(stored).mapping();
        if (mapping == null || !(ResolvedClass.of(stored).serializer(types) instanceof SaveableSerializer now)) {
            return;
        }
        for (int i = 0; i < mapping.sources().length; i++) {
            if (mapping.sources()[i] < 0 && UnsavedFields.isListed(now.field(i), VARYING)) {
                throw new StateReadException("The initializer of the added field "
                        + now.field(i).getDeclaringClass().getName() + '.'
                        + now.field(i).getName()
                        + " reads a clock, a random source, a property or a static variable, so each member would get"
                        + " another value. Remove the initializer, and set the field in a journaled method.");
            }
        }
    }
}
