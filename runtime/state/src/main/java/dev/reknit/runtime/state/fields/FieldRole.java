package dev.reknit.runtime.state.fields;

import org.jspecify.annotations.Nullable;

/**
 * Whether a field is state, and why. {@link #of} decides that for the weaver and the runtime.
 *
 * <p>A {@code transient} field is rolled back. In a woven class, it is not saved. A library also uses it for contents
 * that it serializes by other means, such as the table of a map. So if an unwoven class is involved, the field may be
 * saved, unless default serialization would drop it too. The constants from {@code UNSERIALIZED} on distinguish these
 * cases.
 */
public enum FieldRole {
    STATIC(/* isRolledBack= */ false, /* isSaved= */ false, "static"),
    GENERATED(false, false, "added by weaving"),
    INJECTED(false, false, "injected"),
    EPHEMERAL(false, false, "@Ephemeral"),
    POOL(false, false, "@Redundant"),
    PLAIN(true, true, "not transient"),
    TRANSIENT(true, false, "transient in a woven class"),
    UNSERIALIZED(true, false, "transient, and omitted by default serialization"),
    INHERITED(true, false, "transient in the woven superclass of an unwoven class"),
    UNWOVEN(true, true, "transient in an unwoven class that is not Serializable"),
    LISTED(true, true, "transient, but in serialPersistentFields"),
    INTERNAL(true, false, "transient, and saved only if the serialized form writes it");

    private final boolean isRolledBack;
    private final boolean isSaved;
    private final String reason;

    /** The declaration of a field. */
    public interface Declaration {
        boolean isStatic();

        boolean isGenerated();

        /** Returns whether a container injects a service. Weaving marks such a field as ephemeral. */
        boolean isInjected();

        boolean isEphemeral();

        /** Returns whether the field is a {@code @Redundant} pool of instances. */
        boolean isPool();

        boolean isTransient();
    }

    /** The facts about an object that has a transient field. They are computed on demand. */
    public interface Holder {
        /** Returns whether the class of the object is woven as state. */
        boolean isWoven();

        /** Returns whether the class that declares the field is woven as state. */
        boolean isDeclarerWoven();

        boolean isSerializable();

        /** Returns whether the object is a collection or a map, or writes or replaces its serialized form. */
        boolean writesContents();

        /** Returns whether {@code serialPersistentFields} lists the field. */
        boolean listsField();
    }

    FieldRole(boolean isRolledBack, boolean isSaved, String reason) {
        this.isRolledBack = isRolledBack;
        this.isSaved = isSaved;
        this.reason = reason;
    }

    /**
     * Returns the role of a field.
     *
     * @param holder null for an object whose classes are all woven
     */
    public static FieldRole of(Declaration field, @Nullable Holder holder) {
        if (field.isStatic()) {
            return STATIC;
        } else if (field.isGenerated()) {
            return GENERATED;
        } else if (field.isInjected()) {
            return INJECTED;
        } else if (field.isEphemeral()) {
            return EPHEMERAL;
        } else if (field.isPool()) {
            return POOL;
        } else if (!field.isTransient()) {
            return PLAIN;
        } else if (holder == null || (holder.isWoven() && holder.isDeclarerWoven())) {
            return TRANSIENT;
        } else if (holder.isSerializable() && !holder.writesContents() && !holder.listsField()) {
            return UNSERIALIZED;
        } else if (holder.isDeclarerWoven()) {
            return INHERITED;
        } else if (!holder.isSerializable()) {
            return UNWOVEN;
        }
        return holder.listsField() ? LISTED : INTERNAL;
    }

    public boolean isRolledBack() {
        return isRolledBack;
    }

    /** Returns whether the field is rolled back, but belongs to no saved or serialized form, as is true of a cache. */
    public boolean isOnlyRolledBack() {
        return this == TRANSIENT || this == UNSERIALIZED;
    }

    /** Returns whether the field is stored if its object is saved field by field. */
    public boolean isSaved() {
        return isSaved;
    }

    /** Returns whether the application, rather than Reknit, gives this instance field its value after recovery. */
    public boolean isLeftToApplication() {
        return !isSaved && this != STATIC && this != GENERATED && this != POOL;
    }

    /** Returns the role as the weave report prints it. */
    public String label() {
        return isSaved ? "state" : isRolledBack ? "rolled back" : "not state";
    }

    public String reason() {
        return reason;
    }
}
