package dev.reknit.runtime.encoding.types;

import java.util.Locale;

/**
 * One way in which the current classes would not recover stored data as it is.
 *
 * @param subject the class, field or method, by the name under which it is stored
 * @param text what recovery would do, and the remedy
 * @param fails whether the recovery check of a store fails, unless the user accepts the difference
 * @hidden Internal; not part of the API.
 */
public record Difference(Effect effect, String subject, String text, boolean fails) {
    public Difference(Effect effect, String subject, String text) {
        this(effect, subject, text, effect.failsCheck());
    }

    /** What recovery would do, the most serious first. */
    public enum Effect {
        /** It throws. */
        REJECTED,
        /** It throws, because a pending call has no method. */
        UNREPLAYABLE,
        /** It never finds the objects. */
        UNCLAIMED,
        /** It does not put a stored value into the object. */
        UNREAD,
        /** It leaves a field at null, 0 or false, although a constructor would give it a value. */
        UNSET,
        /** It gives an added field the value that the field has in a new object. */
        ADDED,
        /** Only the application's code decides. */
        UNCHECKED;

        public boolean failsCheck() {
            return compareTo(ADDED) < 0;
        }

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** Returns the name by which a user accepts this difference. */
    public String name() {
        return effect + ":" + subject;
    }
}
