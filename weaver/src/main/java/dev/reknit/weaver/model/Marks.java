package dev.reknit.weaver.model;

/** The names by which the weaver knows its own traces. */
public final class Marks {
    /** The package that holds everything an application writes; descriptors of annotations begin so. */
    public static final String PACKAGE = "Ldev/reknit/";

    /** The descriptor of the annotation that a woven class bears. */
    public static final String WOVEN = "Ldev/reknit/runtime/Woven;";

    /** The descriptor of the annotation that marks a parameter as the key. */
    public static final String KEY = "Ldev/reknit/Key;";

    /** The descriptor of the annotation that gives the objects of a class replicas. */
    public static final String REDUNDANT = "Ldev/reknit/Redundant;";

    /** What the names of generated members begin with. */
    public static final String PREFIX = "reknit$";

    /** The constant of a durable class with the names of the classes that its state may have objects of, separated by commas. */
    public static final String CLASSES = PREFIX + "classes";

    /** The constant that marks a durable class whose journaled calls write redo records; lists its hazards. */
    public static final String EFFECTS = PREFIX + "effects";

    /** The constant of a saveable class that describes its fields. */
    public static final String STATE = PREFIX + "state";

    /** The constant that marks a class whose code reports the objects that it passes to unwoven code. */
    public static final String TOUCHES = PREFIX + "touches";

    /** The constant of a tracked class with the names of the fields of its state that are copied, separated by commas. */
    public static final String COPIED = PREFIX + "copied";

    /**
     * The constant of a tracked class with the names of the fields that other classes of its build may write, and which are not
     * copied since these log that, too; separated by commas. A class without such fields has no such constant.
     */
    public static final String NEAR = PREFIX + "near";

    /** Whether a type, by its internal name, is one of Reknit's that an application writes, or that the weaver does. */
    public static boolean isOurs(String name) {
        int from = PACKAGE.length() - 1;
        return name.startsWith(PACKAGE.substring(1))
                && (name.indexOf('/', from) < 0 || name.startsWith("runtime/", from));
    }

    private Marks() {}
}
