package dev.reknit.runtime.encoding.types;

/**
 * The advice in error messages about types that cannot be saved, shared by the weaver and the runtime. Following it
 * never loses data.
 *
 * @hidden Internal; not part of the API.
 */
public final class Remedies {
    /** For a type without a serializer. The sentence continues with how to exclude the field. */
    public static final String UNSUPPORTED =
            "keep its data in supported types, or provide a StateCodec for it; if it holds no data";

    /** As {@link #UNSUPPORTED}, for a type that a codec does not help, since a call cannot roll it back. */
    public static final String UNCAPTURABLE = "keep its data in supported types; if it holds no data";

    /** Why a subclass of an {@linkplain #isExtensible extensible} collection may still be unsaveable. */
    public static final String FORM_OF_SUBCLASS =
            "which extends a collection of the JDK, and whose serialized form may restore its transient fields";

    /** The remedy for {@link #FORM_OF_SUBCLASS}. */
    public static final String WITHOUT_FORM =
            "remove transient, or set those fields in an @AfterRecovery method instead of the serialization methods";

    private Remedies() {}

    /** Returns whether the named subclasses of the JDK class with a binary name can be saved. */
    public static boolean isExtensible(String base) {
        return switch (base) {
            case "java.util.ArrayList",
                    "java.util.LinkedList",
                    "java.util.HashSet",
                    "java.util.LinkedHashSet",
                    "java.util.HashMap" -> true;
            default -> false;
        };
    }

    /** Returns the advice for a subclass of the JDK class with a binary name. */
    public static String forSubclassOf(String base) {
        if (isExtensible(base)) {
            return "make it a static nested class, or use " + base + " itself";
        }
        return base.equals("java.util.LinkedHashMap")
                ? "use LinkedHashMap itself, and remove the eldest entry after each put if the size is limited"
                : "keep the data in fields of a class that does not extend it";
    }
}
