package dev.reknit.runtime.encoding.types;

import dev.reknit.runtime.encoding.StateReader;
import dev.reknit.runtime.encoding.StateTypes;
import dev.reknit.runtime.encoding.serializer.Serializer;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;

/**
 * Runs the initializers of the fields that were added to a class after an object was saved, if
 * {@link dev.reknit.Checkpointed#initializeAddedFields} is set.
 */
public final class AddedFields {
    private AddedFields() {}

    /**
     * Initializes the added non-final fields of the object that a reader has just loaded.
     *
     * @param isConstructed whether the application's constructor has run, and so has set them
     * @return whether any added field has received a value that has to be saved
     */
    public static boolean initialize(Serializer serializer, Object made, boolean isConstructed, StateReader from) {
        if (!(serializer instanceof SaveableSerializer) || !from.graph().types().initializesAddedFields()) {
            return false;
        }
        boolean needsSaving = false;
        // Added final fields were already initialized when the object was created.
        for (int each : from.addedFinals()) {
            needsSaving |= isConstructed || FieldInitializers.canInitialize(serializer.field(each));
        }
        for (int each : from.added()) {
            needsSaving |= isConstructed || FieldInitializers.canInitialize(serializer.field(each));
            if (!isConstructed) {
                FieldInitializers.initialize(serializer.field(each), made);
            }
        }
        return needsSaving;
    }

    /** Returns whether recovery runs the initializer of an added field, in an object that it creates. */
    static boolean isInitialized(Field field, StateTypes types) {
        return (Modifier.isFinal(field.getModifiers()) || types.initializesAddedFields())
                && FieldInitializers.canInitialize(field);
    }
}
