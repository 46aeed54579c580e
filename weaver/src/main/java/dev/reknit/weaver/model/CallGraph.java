package dev.reknit.weaver.model;

import dev.reknit.weaver.model.CodeUses.Use;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.function.Predicate;
import net.bytebuddy.jar.asm.Opcodes;

/**
 * Finds the methods reachable from a set of roots, by rapid type analysis (Bacon and Sweeney, 1996): a call reaches the
 * method that it names, and its overrides in instantiated classes. The search is breadth first. Not thread-safe.
 */
public final class CallGraph {
    private static final String CHECKPOINTED = "Ldev/reknit/Checkpointed;";

    /**
     * The maximum number of methods to visit. It bounds the analysis, and thus the start-up time, for any application.
     */
    private static final int MAX_METHODS = 20_000;

    /**
     * The maximum number of methods to visit for each library call. Clock reads and randomness found beyond this limit
     * mostly serve as hash seeds or cache ages.
     */
    private static final int MAX_OF_LIBRARY = 60;

    private final ClassIndex index;
    private final CodeUses code;
    /** Selects, by internal name, the classes that the search covers. */
    private final Predicate<String> isInScope;
    /** Selects those of them whose methods are visited. */
    private final Predicate<ClassModel> mayVisit;

    private final int maxMethods;

    private final Set<Use> reached = new LinkedHashSet<>();
    private final Queue<Use> pending = new ArrayDeque<>();

    /** The calls seen so far, by the owner type that they name. */
    private final Map<String, Set<Use>> calls = new HashMap<>();

    /** The instantiated classes, indexed by their own name and by each supertype. */
    private final Map<String, Set<String>> instantiated = new HashMap<>();

    private CallGraph(
            ClassIndex index,
            CodeUses code,
            Predicate<String> isInScope,
            Predicate<ClassModel> mayVisit,
            int maxMethods) {
        this.index = index;
        this.code = code;
        this.isInScope = isInScope;
        this.mayVisit = mayVisit;
        this.maxMethods = maxMethods;
    }

    /**
     * Returns the methods of the {@link Application} that are reachable from the roots, including the roots, each with
     * its declaring class. Calls into other durable classes are not followed.
     *
     * @param roots methods of the durable class, or of its superclasses
     * @param state the internal names of the classes that may already have instances when the roots are called
     */
    public static Set<Use> reach(
            ClassIndex index, CodeUses code, ClassModel durable, Collection<Use> roots, Collection<String> state) {
        CallGraph graph = new CallGraph(
                index,
                code,
                ofApplication(index, durable),
                type -> !isAnotherDurable(index, type, durable),
                MAX_METHODS);
        graph.instantiate(durable.name());
        state.forEach(graph::instantiate);
        roots.forEach(graph::call);
        for (Use next = graph.pending.poll(); next != null; next = graph.pending.poll()) {
            code.of(next).stream().filter(each -> !each.isField()).forEach(graph::call);
        }
        return graph.reached;
    }

    /** Returns the methods that may contribute to the result of a library call. Void methods are not followed. */
    static Set<Use> behindResult(ClassIndex index, CodeUses code, Use call) {
        CallGraph graph = new CallGraph(index, code, CallGraph::isForeign, type -> true, MAX_OF_LIBRARY);
        graph.instantiate(call.owner());
        graph.call(call);
        for (Use next = graph.pending.poll(); next != null; next = graph.pending.poll()) {
            for (Use each : code.of(next)) {
                if (each.isField()) {
                    graph.initialize(each);
                } else if (givesValue(each)) {
                    graph.call(each);
                }
            }
        }
        return graph.reached;
    }

    /** Whether a call yields a value: it is a constructor, or not void. */
    static boolean givesValue(Use call) {
        return call.name().equals("<init>") || !call.descriptor().endsWith(")V");
    }

    /**
     * Returns a test for the internal names of library classes: those outside the durable class's application, the
     * platform and Reknit.
     */
    public static Predicate<String> ofLibraries(ClassIndex index, ClassModel durable) {
        return ofApplication(index, durable).negate().and(CallGraph::isForeign);
    }

    private static boolean isForeign(String type) {
        return !RawClassFile.isPlatform(type) && !type.startsWith("dev/reknit/") && !type.startsWith("[");
    }

    private static Predicate<String> ofApplication(ClassIndex index, ClassModel durable) {
        String outermost = Objects.requireNonNullElse(durable.nest().host(), durable.name());
        Application application = Application.of(index, durable.name());
        return type -> type.equals(outermost) || type.startsWith(outermost + "$") || application.has(type);
    }

    /**
     * Handles a static field, which may hold any object that its class initializer creates. Follows the calls that the
     * initializer makes between its previous access to a field of that class and its assignment of this field.
     */
    private void initialize(Use field) {
        if (!isInScope.test(field.owner())) {
            return;
        }
        List<Use> calls = new ArrayList<>();
        for (Use each : code.of(new Use(false, field.owner(), "<clinit>", "()V"))) {
            if (each.name().equals("<init>")) {
                instantiate(each.owner());
            }
            if (each.equals(field) && field.descriptor().startsWith("L")) {
                calls.forEach(this::call);
            } else if (each.isField() && each.owner().equals(field.owner())) {
                calls.clear();
            } else if (!each.isField() && givesValue(each)) {
                calls.add(each);
            }
        }
    }

    /** Follows a call to the method that it names, and to its overrides in the classes instantiated so far. */
    private void call(Use call) {
        if (call.name().equals("<init>")) {
            instantiate(call.owner());
            reachImplementation(call.owner(), call, new HashSet<>());
        } else if (calls.computeIfAbsent(call.owner(), _ -> new LinkedHashSet<>())
                .add(call)) {
            reachImplementation(call.owner(), call, new HashSet<>());
            instantiated
                    .getOrDefault(call.owner(), Set.of())
                    .forEach(each -> reachImplementation(each, call, new HashSet<>()));
            if (isInScope.test(call.owner())) {
                index.find(call.owner()).ifPresent(this::instantiateKnownSubclasses);
            }
        }
    }

    /**
     * Marks as instantiated the permitted subclasses of a sealed type, and the bodies of enum constants, which older
     * compilers do not seal.
     */
    private void instantiateKnownSubclasses(ClassModel type) {
        boolean isEnum = (type.access() & Opcodes.ACC_ENUM) != 0;
        (isEnum && type.permitted().isEmpty() ? type.nest().members() : type.permitted()).forEach(this::instantiate);
    }

    /** Records that a class may have instances, so that earlier and later calls reach its overrides. */
    private void instantiate(String type) {
        if (isInScope.test(type) && !instantiated.getOrDefault(type, Set.of()).contains(type)) {
            registerAs(type, type);
            index.find(type).ifPresent(this::instantiateKnownSubclasses);
        }
    }

    /** Registers an instantiated class under a type and its supertypes, and resolves the calls that name them. */
    private void registerAs(String type, String supertype) {
        if (instantiated.computeIfAbsent(supertype, _ -> new LinkedHashSet<>()).add(type)) {
            calls.getOrDefault(supertype, Set.of()).forEach(each -> reachImplementation(type, each, new HashSet<>()));
            index.find(supertype).ifPresent(found -> found.supertypes().forEach(each -> registerAs(type, each)));
        }
    }

    /** Visits the method that a class declares or inherits for a call, and returns whether there is one. */
    private boolean reachImplementation(String name, Use call, Set<String> visited) {
        ClassModel type =
                isInScope.test(name) && visited.add(name) ? index.find(name).orElse(null) : null;
        if (type == null || !mayVisit.test(type)) {
            return false;
        }
        if (type.method(call.name(), call.descriptor()).isPresent()) {
            Use method = new Use(false, name, call.name(), call.descriptor());
            if (reached.size() < maxMethods && reached.add(method)) {
                pending.add(method);
            }
            return true;
        }
        String parent = type.superName();
        return (parent != null && reachImplementation(parent, call, visited))
                || type.interfaces().stream().anyMatch(each -> reachImplementation(each, call, visited));
    }

    private static boolean isAnotherDurable(ClassIndex index, ClassModel type, ClassModel durable) {
        return index.annotation(type, CHECKPOINTED).isPresent()
                && !index.isSubtype(durable.name(), type.name()).orElse(false);
    }
}
