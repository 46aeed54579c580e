package dev.reknit.weaver.model;

import dev.reknit.weaver.model.CodeUses.Use;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import net.bytebuddy.jar.asm.Opcodes;

/**
 * The methods of its {@link Application} that some methods of a durable class may lead to, by rapid type analysis (Bacon and Sweeney, 1996): a call leads to
 * the method that it names, and to those that override it in the classes of which there are objects. Other durable objects are not entered. For one thread.
 */
public final class CallGraph {
    private static final String CHECKPOINTED = "Ldev/reknit/Checkpointed;";

    /** Keeps the start of a program quick, whatever it is made of. */
    private static final int MOST_METHODS = 20_000;

    private final ClassIndex index;
    private final CodeUses code;
    private final ClassModel durable;
    private final Application application;
    private final String outermost;

    private final Set<Use> reached = new LinkedHashSet<>();
    private final Queue<Use> ahead = new ArrayDeque<>();

    /** By the type that they name. */
    private final Map<String, Set<Use>> calls = new HashMap<>();

    /** The classes of which there are objects, by themselves and by each of their supertypes. */
    private final Map<String, Set<String>> made = new HashMap<>();

    private CallGraph(ClassIndex index, CodeUses code, ClassModel durable) {
        this.index = index;
        this.code = code;
        this.durable = durable;
        this.outermost = Objects.requireNonNullElse(durable.nest().host(), durable.name());
        this.application = Application.of(durable.name());
    }

    /**
     * The methods, each with the class that declares it; those that it began with are among them.
     *
     * @param roots methods of the durable class, or of its superclasses
     * @param state the internal names of the classes of which there may be objects before they are called
     */
    public static Set<Use> reach(
            ClassIndex index, CodeUses code, ClassModel durable, Collection<Use> roots, Collection<String> state) {
        CallGraph graph = new CallGraph(index, code, durable);
        graph.made(durable.name());
        state.forEach(graph::made);
        roots.forEach(graph::call);
        for (Use next = graph.ahead.poll(); next != null; next = graph.ahead.poll()) {
            code.of(next).stream().filter(each -> !each.isField()).forEach(graph::call);
        }
        return graph.reached;
    }

    private boolean isOfApplication(String type) {
        return application.has(type) || type.equals(outermost) || type.startsWith(outermost + "$");
    }

    private void call(Use call) {
        if (call.name().equals("<init>")) {
            made(call.owner());
            enter(call.owner(), call, new HashSet<>());
        } else if (calls.computeIfAbsent(call.owner(), any -> new LinkedHashSet<>())
                .add(call)) {
            enter(call.owner(), call, new HashSet<>());
            made.getOrDefault(call.owner(), Set.of()).forEach(each -> enter(each, call, new HashSet<>()));
            if (isOfApplication(call.owner())) {
                index.find(call.owner()).ifPresent(this::knownSubclasses);
            }
        }
    }

    /** Those of a sealed type, and the constants of an enum that have bodies, which older compilers do not seal. */
    private void knownSubclasses(ClassModel type) {
        boolean isEnum = (type.access() & Opcodes.ACC_ENUM) != 0;
        (isEnum && type.permitted().isEmpty() ? type.nest().members() : type.permitted()).forEach(this::made);
    }

    private void made(String type) {
        if (isOfApplication(type) && !made.getOrDefault(type, Set.of()).contains(type)) {
            made(type, type);
            index.find(type).ifPresent(this::knownSubclasses);
        }
    }

    private void made(String type, String as) {
        if (made.computeIfAbsent(as, any -> new LinkedHashSet<>()).add(type)) {
            calls.getOrDefault(as, Set.of()).forEach(each -> enter(type, each, new HashSet<>()));
            index.find(as).ifPresent(found -> found.supertypes().forEach(each -> made(type, each)));
        }
    }

    /** Enters the method that a class declares or inherits; whether there is one. */
    private boolean enter(String name, Use call, Set<String> passed) {
        ClassModel type =
                isOfApplication(name) && passed.add(name) ? index.find(name).orElse(null) : null;
        if (type == null || isAnotherDurable(type)) {
            return false;
        }
        if (type.method(call.name(), call.descriptor()).isPresent()) {
            Use method = new Use(false, name, call.name(), call.descriptor());
            if (reached.size() < MOST_METHODS && reached.add(method)) {
                ahead.add(method);
            }
            return true;
        }
        String parent = type.superName();
        return (parent != null && enter(parent, call, passed))
                || type.interfaces().stream().anyMatch(each -> enter(each, call, passed));
    }

    private boolean isAnotherDurable(ClassModel type) {
        return index.annotation(type, CHECKPOINTED).isPresent()
                && !index.isSubtype(durable.name(), type.name()).orElse(false);
    }
}
