package dev.reknit.weaver.track;

import dev.reknit.runtime.state.CapturableTypes;
import dev.reknit.runtime.state.CapturableTypes.Kind;
import dev.reknit.runtime.state.CapturableTypes.Verdict;
import dev.reknit.weaver.check.Signatures;
import dev.reknit.weaver.check.TypeUse;
import dev.reknit.weaver.check.state.State;
import dev.reknit.weaver.model.Application;
import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.CodeUses.Use;
import dev.reknit.weaver.model.FieldModel;
import dev.reknit.weaver.model.RawClassFile;
import dev.reknit.weaver.report.StateField;
import dev.reknit.weaver.report.StateField.Handling;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import net.bytebuddy.jar.asm.Opcodes;
import net.bytebuddy.jar.asm.Type;
import org.jspecify.annotations.Nullable;

/** Describes how each state field of a class is rolled back, and at what cost. */
final class StateAccount {
    /** The declared types that may hold a tracked collection. */
    private static final Set<String> TRACKABLE_COLLECTIONS =
            Set.of(("Collection,List,Set,SortedSet,NavigableSet,Queue,Deque,Map,"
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
    StateAccount(ClassIndex index, Predicate<String> logsChanges, boolean checkpointed) {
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
     * @param isSaved whether the class is being woven as durable state, whose collectors are tracked
     */
    List<StateField> ofTracked(ClassModel type, Set<String> copied, boolean isSaved) {
        Map<String, List<Use>> assigned = AssignedResults.of(type, index);
        return type.fields().stream()
                .filter(State::has)
                .map(each -> copied.contains(each.name())
                        ? ofCopiedField(each)
                        : ofLoggedField(each, assigned.getOrDefault(each.name(), List.of()), isSaved))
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
    private StateField ofLoggedField(FieldModel field, List<Use> assigned, boolean isSaved) {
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
        if (!isExpectedToLog(type.getInternalName(), verdict)) {
            return copiedWhole(field, "a " + type.getClassName() + " does not log its changes");
        }
        for (Use each : assigned) {
            String owner = each.owner().replace('/', '.');
            if (each.name().equals("<init>") && isCopied(each.owner())) {
                return copiedWhole(field, "a " + owner + " does not log its changes");
            }
            if (type.getInternalName().startsWith("java/util/") && isUntrackedFactory(each, isSaved)) {
                return copiedWhole(
                        field,
                        "the result of " + owner + "." + each.name()
                                + " does not log its changes; create the collection with new");
            }
        }
        // Concurrent and copy-on-write collections log single changes, whatever their keys are.
        boolean isConcurrent = field.descriptor().contains("/concurrent/")
                || assigned.stream()
                        .anyMatch(each -> each.owner().matches(".*(Concurrent|CopyOnWrite).*")
                                || each.name().equals("trackedKeySet"));
        boolean isSorted = assigned.stream().anyMatch(each -> each.owner().matches(".*Tree(Map|Set)"));
        String part = isConcurrent ? null : copiedWithKeys(Signatures.of(field), isSorted);
        return part == null
                ? tracked(field)
                : new StateField(
                        field.name(),
                        Handling.COPIED,
                        "when a call accesses it, all of it, since its keys may change, and a " + part
                                + " does not log its changes; use immutable keys, or woven classes with private fields");
    }

    private StateField copiedWhole(FieldModel field, String why) {
        return new StateField(field.name(), Handling.COPIED, whenCopied + ", all of it, since " + why);
    }

    private boolean isUntrackedFactory(Use call, boolean isSaved) {
        if (call.owner().equals("java/util/stream/Collectors")) {
            return !call.descriptor().contains("Supplier")
                    && !(isSaved && CollectorSites.isSite(call.owner(), call.name(), call.descriptor()));
        }
        boolean isUnwoven = RawClassFile.isPlatform(call.owner())
                ? !Creations.REPLACED.contains(call.owner())
                : Application.isKnownLibrary(call.owner())
                        || (!isRuntime(call.owner()) && !logsChanges.test(call.owner()));
        // A generic method such as requireNonNull may return its argument.
        return isUnwoven && !call.name().equals("<init>") && !call.descriptor().endsWith(")Ljava/lang/Object;");
    }

    /** Returns the type of keys or values for which a map or set is copied whole; null if there is none. */
    private @Nullable String copiedWithKeys(TypeUse use, boolean isSorted) {
        if (!(use instanceof TypeUse.Named table
                        && table.name().matches("java/util/\\w*(Map|Set)")
                        && !table.arguments().isEmpty()
                        && table.arguments().get(0) instanceof TypeUse.Named key)
                || isValue(key.name(), 0)) {
            return null;
        }
        boolean hasHashCode = index.find(key.name()).stream()
                .flatMap(each -> index.withSuperclasses(each).stream())
                .anyMatch(each -> !each.name().equals(Names.OBJECT)
                        && each.method("hashCode", "()I").isPresent());
        for (TypeUse each : hasHashCode || isSorted ? table.arguments() : List.<TypeUse>of()) {
            if (each instanceof TypeUse.Array
                    || (each instanceof TypeUse.Named named
                            && (isCopied(named.name()) || hasPublicVariable(named.name())))) {
                return each.display();
            }
        }
        return null;
    }

    private boolean hasPublicVariable(String name) {
        return index.find(name).stream()
                .flatMap(each -> each.fields().stream())
                .anyMatch(each -> State.has(each) && (each.access() & Opcodes.ACC_PUBLIC) != 0 && !isConstant(each));
    }

    private boolean isCopied(String name) {
        return !isRuntime(name)
                && !isValue(name, 0)
                && !isExpectedToLog(name, CapturableTypes.verdict(name.replace('/', '.')));
    }

    private static boolean isRuntime(String name) {
        return name.startsWith("dev/reknit/runtime/");
    }

    /** Returns whether a type is shared, or a record of values. The depth ends the search in a recursive record. */
    private boolean isValue(String name, int depth) {
        return isShared("L" + name + ";")
                || index.find(name)
                        .filter(type -> "java/lang/Record".equals(type.superName())
                                && (depth == TypeUse.DEEPEST
                                        || type.fields().stream()
                                                .filter(State::has)
                                                .map(each -> Type.getType(each.descriptor()))
                                                .allMatch(each -> each.getSort() < Type.ARRAY
                                                        || (each.getSort() == Type.OBJECT
                                                                && isValue(each.getInternalName(), depth + 1)))))
                        .isPresent();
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
        return name.startsWith("java/util/")
                ? TRACKABLE_COLLECTIONS.contains(name.substring("java/util/".length()))
                : verdict.kind() == Kind.UNKNOWN;
    }
}
