package dev.reknit.weaver.model;

/** The names of Reknit's annotations and of the members that the weaver generates. */
public final class Marks {
    /** The descriptor prefix of Reknit's annotations. */
    public static final String PACKAGE = "Ldev/reknit/";

    /** The descriptor of the annotation on a woven class. */
    public static final String WOVEN = "Ldev/reknit/runtime/Woven;";

    /** The internal name of the class that checks the format of each woven class. */
    public static final String WEAVING_FORMAT = "dev/reknit/runtime/WeavingFormat";

    /** The descriptor of the annotation that marks a parameter as the key. */
    public static final String KEY = "Ldev/reknit/Key;";

    /** The descriptor of the {@code @Redundant} annotation, which on a class gives each instance replicas. */
    public static final String REDUNDANT = "Ldev/reknit/Redundant;";

    /** The descriptor of the annotation that stands for four policies. */
    public static final String RESILIENT = "Ldev/reknit/preset/Resilient;";

    /** The prefix of the names of generated members. */
    public static final String PREFIX = "reknit$";

    /** The constant of a durable class that lists the classes that may occur in its state, separated by commas. */
    public static final String CLASSES = PREFIX + "classes";

    /**
     * The name of the constant that marks a durable class whose journaled calls write redo records. Its value lists the
     * problems that the class would have if its calls were replayed.
     */
    public static final String EFFECTS = PREFIX + "effects";

    /** The constant of a saveable class that describes its fields. */
    public static final String STATE = PREFIX + "state";

    /** The constant with the weaving format of a saveable class, whose objects recovery creates without a constructor. */
    public static final String FORMAT = PREFIX + "format";

    /**
     * The constant that marks a saveable class of a jar or folder without checkpointed classes. The agent weaves such a
     * class only because it could not be saved otherwise, and its source may not be the user's.
     */
    public static final String LIBRARY = PREFIX + "library";

    /**
     * The attribute of each class of a named library, woven or not. For the runtime, a class that is no interface also
     * has a constant of this name.
     */
    public static final String DEPENDENCY = PREFIX + "dependency";

    /** The constant that marks a class whose code reports the objects that it passes to unwoven code. */
    public static final String TOUCHES = PREFIX + "touches";

    /**
     * The constant of a tracked class that lists the state fields that are copied, not tracked, separated by commas.
     */
    public static final String COPIED = PREFIX + "copied";

    /**
     * The constant of a tracked class that lists, separated by commas, the fields that other classes of the same build
     * may write. They need no copy, because those classes log their writes too. Absent if there are no such fields.
     */
    public static final String NEAR = PREFIX + "near";

    /** The constant that lists the patches of a class's workflows. Absent if there are none. */
    public static final String PATCHES = PREFIX + "patches";

    /** The internal name of the class that the code around a workflow calls. */
    public static final String WORKFLOW_HOOKS = "dev/reknit/runtime/journal/WorkflowHooks";

    /** The methods of a record that replace {@code Set.copyOf} and {@code Map.copyOf} in its constructors. */
    public static final String COPY_OF = PREFIX + "copyOf";

    /** Whether an internal name belongs to Reknit's annotations or to its runtime. */
    public static boolean isOurs(String name) {
        int from = PACKAGE.length() - 1;
        return name.startsWith(PACKAGE.substring(1))
                && (name.indexOf('/', from) < 0
                        || name.startsWith("preset/", from)
                        || name.startsWith("runtime/", from));
    }

    private Marks() {}
}
