package dev.reknit.weaver.track;

import dev.reknit.runtime.state.CapturableTypes;
import dev.reknit.runtime.state.CapturableTypes.Kind;
import dev.reknit.runtime.state.CapturableTypes.Verdict;
import dev.reknit.weaver.check.state.State;
import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.FieldModel;
import dev.reknit.weaver.model.RawClassFile;
import dev.reknit.weaver.report.StateField;
import dev.reknit.weaver.report.StateField.Handling;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import net.bytebuddy.jar.asm.Opcodes;
import net.bytebuddy.jar.asm.Type;

/** Describes how each state field of a class is rolled back, and at what cost. */
final class RollbackExplanation {
    /** The declared types that may hold a tracked collection. */
    private static final Set<String> TRACKABLE_COLLECTIONS =
            Set.of(("Collection,SequencedCollection,SequencedSet,SequencedMap,"
                            + "List,Set,SortedSet,NavigableSet,Queue,Deque,Map,"
                            + "SortedMap,NavigableMap,AbstractCollection,AbstractList,AbstractSequentialList,AbstractSet,"
                            + "AbstractQueue,AbstractMap,ArrayList,LinkedList,ArrayDeque,PriorityQueue,HashMap,LinkedHashMap,"
                            + "TreeMap,EnumMap,HashSet,LinkedHashSet,TreeSet,BitSet,concurrent/ConcurrentMap,"
                            + "concurrent/ConcurrentHashMap,concurrent/ConcurrentLinkedQueue,"
                            + "concurrent/CopyOnWriteArrayList,concurrent/CopyOnWriteArraySet")
                    .split(","));

    private final FieldChoice choice;
    private final ClassIndex index;
    private final Superclasses superclasses;
    private final Predicate<String> logsChanges;
    private final String whenCopied;

    /**
     * Creates the description.
     *
     * @param logsChanges tests whether instances of an application class log their changes, as far as is known
     * @param checkpointed whether the class has a checkpointed method
     */
    RollbackExplanation(ClassIndex index, Predicate<String> logsChanges, boolean checkpointed) {
        this.choice = FieldChoice.forTypeQueries(index);
        this.index = index;
        this.superclasses = new Superclasses(index);
        this.logsChanges = logsChanges;
        this.whenCopied = checkpointed ? "at the start of every call" : "when a call accesses it";
    }

    /**
     * Describes the fields of a tracked class.
     *
     * @param copied the names of the fields that are copied
     */
    List<StateField> ofTracked(ClassModel type, Set<String> copied) {
        return type.fields().stream()
                .filter(State::has)
                .map(each -> copied.contains(each.name()) ? ofCopiedField(each) : ofLoggedField(each))
                .toList();
    }

    /**
     * Describes the fields of an untracked class.
     *
     * @param why the reason, worded to follow "since"
     */
    List<StateField> ofCopied(ClassModel type, String why) {
        return type.fields().stream()
                .filter(State::has)
                .map(each -> isConstant(each)
                        ? new StateField(each.name(), Handling.SHARED, null)
                        : new StateField(each.name(), Handling.COPIED, whenCopied + ", since " + why))
                .toList();
    }

    private boolean isConstant(FieldModel field) {
        return field.isFinal() && isShared(field.descriptor());
    }

    /** Describes a field that code without barriers may write. */
    private StateField ofCopiedField(FieldModel field) {
        String why;
        if ((field.access() & Opcodes.ACC_PRIVATE) != 0) {
            why = "code of its nest writes fields by handles, field updaters or reflection, which cannot be logged";
        } else if (field.isFinal()) {
            why = "classes outside its nest may read it and change what it holds; make it private";
        } else {
            why = "classes outside its nest may write it; make it private";
        }
        return new StateField(field.name(), Handling.COPIED, whenCopied + ", since " + why);
    }

    /** Describes a logged field. Its value may still need copying. */
    private StateField ofLoggedField(FieldModel field) {
        if (isShared(field.descriptor())) {
            return field.isFinal() ? new StateField(field.name(), Handling.SHARED, null) : tracked(field);
        }
        Type type = Type.getType(field.descriptor());
        if (type.getSort() == Type.ARRAY) {
            return tracked(field);
        }
        Verdict verdict = CapturableTypes.verdict(type.getClassName());
        if (verdict.kind() == Kind.REFUSED) {
            return new StateField(
                    field.name(), Handling.REFUSED, "is a " + type.getClassName() + ", " + verdict.reason());
        }
        return isExpectedToLog(type.getInternalName(), verdict)
                ? tracked(field)
                : new StateField(
                        field.name(),
                        Handling.COPIED,
                        whenCopied + ", all of it, since a " + type.getClassName() + " does not log its changes");
    }

    private static StateField tracked(FieldModel field) {
        String why = FieldChoice.isPackagePrivateOrProtected(field)
                ? "only classes of its build write it, and log that"
                : null;
        return new StateField(field.name(), Handling.TRACKED, why);
    }

    /** Returns whether the values of a type are immutable, or not state. */
    private boolean isShared(String descriptor) {
        if (choice.needsNoCopy(descriptor)) {
            return true;
        }
        Type type = Type.getType(descriptor);
        return type.getSort() == Type.OBJECT
                && !RawClassFile.isPlatform(type.getInternalName())
                && index.find(type.getInternalName())
                        .filter(each -> choice.hasValuesOnly(each) || superclasses.inherited(each) == Kind.SHARED)
                        .isPresent();
    }

    /**
     * Returns whether the values of a declared type are expected to log their changes. A JDK type without a verdict,
     * such as {@code Object}, says nothing about its values, and is assumed to hold tracked ones.
     */
    private boolean isExpectedToLog(String name, Verdict verdict) {
        if (!RawClassFile.isPlatform(name)) {
            return logsChanges.test(name);
        }
        return name.startsWith("java/util/") ? isTrackable(name) : verdict.kind() == Kind.UNKNOWN;
    }

    /** Returns whether a declared type may hold a tracked collection. */
    static boolean isTrackable(String name) {
        return name.startsWith("java/util/") && TRACKABLE_COLLECTIONS.contains(name.substring("java/util/".length()));
    }
}
