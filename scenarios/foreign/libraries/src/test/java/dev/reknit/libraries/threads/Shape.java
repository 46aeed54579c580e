package dev.reknit.libraries.threads;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * The generated classes of several {@linkplain Cell cells}: a <i>caller</i>, whose methods fail, and the <i>holder</i>
 * of the state, which may be the caller itself.
 */
record Shape(StateKind kind, Access access, Place place, Call call, Other other) {
    enum Access {
        PRIVATE,
        PACKAGE
    }

    enum Place {
        OWN,
        WOVEN_BEAN,
        UNWOVEN_BEAN,
        CHECKPOINTED_SERVICE,
        DURABLE_SERVICE
    }

    /** The annotation of the failing call, and whether its class is durable. */
    enum Call {
        CHECKPOINTED("@Checkpointed ", false),
        ATOMIC("@Atomic ", false),
        JOURNALED("@Journaled ", true),
        DURABLE_ATOMIC("@Atomic ", true);

        private final String annotation;
        private final boolean isDurable;

        Call(String annotation, boolean isDurable) {
            this.annotation = annotation;
            this.isDurable = isDurable;
        }
    }

    /** The method of the other thread. For a bean, the annotated method is that of a second caller. */
    enum Other {
        ANNOTATED,
        PLAIN,
        SYNCHRONIZED,
        OWN_LOCK,
        /** A second caller, of a bean whose methods are synchronized. */
        ANNOTATED_SYNCHRONIZED;

        boolean isAnnotated() {
            return this == ANNOTATED || this == ANNOTATED_SYNCHRONIZED;
        }
    }

    /** What the failing call does with the state. The other thread adds to key 0. */
    enum Use {
        NONE,
        READ,
        ITERATION,
        OTHER_KEY,
        SAME_KEY;

        boolean writes() {
            return this == OTHER_KEY || this == SAME_KEY;
        }
    }

    static List<Shape> all() {
        List<Shape> all = new ArrayList<>();
        for (StateKind kind : StateKind.values()) {
            for (Access access : Access.values()) {
                for (Place place : Place.values()) {
                    for (Call call : Call.values()) {
                        for (Other other : Other.values()) {
                            all.add(new Shape(kind, access, place, call, other));
                        }
                    }
                }
            }
        }
        return all.stream().filter(Shape::isIncluded).toList();
    }

    private boolean isIncluded() {
        // The build rejects a plain writer under the holder's own lock, unless a library makes the write.
        boolean isRefused = (call == Call.JOURNALED && place == Place.DURABLE_SERVICE)
                || (other == Other.OWN_LOCK && !isBean() && !isDurable() && kind.canBeDurable());
        boolean variesAccess = kind.isPrimitive()
                || List.of(StateKind.ATOMIC_LONG, StateKind.ARRAY, StateKind.CONCURRENT_MAP)
                        .contains(kind);
        return (isBean() || other != Other.ANNOTATED_SYNCHRONIZED)
                && !isRefused
                && (kind.canBeDurable() || !isDurable())
                && (access == Access.PRIVATE || variesAccess);
    }

    /** Returns whether the holder is durable. */
    boolean isDurable() {
        return place == Place.OWN ? call.isDurable : place == Place.DURABLE_SERVICE;
    }

    boolean isBean() {
        return place == Place.WOVEN_BEAN || place == Place.UNWOVEN_BEAN;
    }

    /** An injected bean is not state if it is unwoven or its caller is durable. Nor is a meter. */
    boolean isState() {
        return !(isBean() && call.isDurable) && place != Place.UNWOVEN_BEAN && kind != StateKind.METER;
    }

    /** A nested call that meets another annotated one writes both numbers, which shows whether it stays whole. */
    boolean writesSecond(Use use) {
        return use == Use.OTHER_KEY || (use == Use.SAME_KEY && place != Place.OWN && !isBean() && other.isAnnotated());
    }

    List<Use> uses() {
        return kind.elements.isEmpty()
                ? List.of(Use.NONE, Use.READ, Use.OTHER_KEY, Use.SAME_KEY)
                : List.of(Use.values());
    }

    String name() {
        return kind + "__" + access + "__" + place + "__" + call + "__" + other;
    }

    String caller() {
        return "com.acme." + name();
    }

    String holder() {
        return place == Place.OWN ? caller() : holderPackage() + "." + name() + "_Holder";
    }

    private String holderPackage() {
        return place == Place.UNWOVEN_BEAN ? "org.library" : "com.acme";
    }

    void addTo(Application application) throws IOException {
        application.add("com.acme", name(), type(name(), call.isDurable, callerMembers()));
        if (place != Place.OWN) {
            String name = name() + "_Holder";
            application.add(holderPackage(), name, type(name, isDurable(), holderMembers()));
        }
    }

    private static String type(String name, boolean isDurable, String members) {
        if (!isDurable) {
            return "public class %s {\n%s}\n".formatted(name, members.indent(4));
        }
        return """
                @Checkpointed(recoverFinals = true)
                public class %s {
                    @Key private final String key;
                    private int commits;
                    public %s(String key) { this.key = key; }
                    @Journaled public void commit() { commits++; }
                %s}
                """.formatted(name, name, members.indent(4));
    }

    private String callerMembers() {
        List<String> lines = new ArrayList<>();
        lines.add(modifier() + "int version;");
        lines.add("public int version() { return version; }");
        if (place == Place.OWN) {
            lines.add(holderMembers());
        } else {
            lines.add("@org.springframework.beans.factory.annotation.Autowired " + modifier() + holder() + " holder;");
        }
        if (isBean() && other.isAnnotated()) {
            lines.add(call.annotation + "public void other() { holder.other(); }");
        }
        // The build asks for @Atomic if it sees that a service is shared. The matrix covers the calls that it does not
        // see.
        String receiver = isBean() ? "holder" : "Objects.requireNonNull(holder)";
        for (Use use : uses()) {
            String body = place == Place.OWN ? locked(statement(use)) : receiver + ".use" + use + "();";
            lines.add("%spublic %svoid fail%s() { version++; Gate.before(); %s Gate.afterAndFail(); }"
                    .formatted(call.annotation, place == Place.OWN ? monitor() : "", use, use == Use.NONE ? "" : body));
        }
        return String.join("\n", lines);
    }

    private String holderMembers() {
        List<String> lines = new ArrayList<>();
        for (String field : kind.hasKeys() ? List.of("first") : List.of("first", "second")) {
            lines.add("%s%s%s %s = %s;"
                    .formatted(modifier(), kind.isPrimitive() ? "" : "final ", kind.type, field, kind.initializer));
        }
        if (other == Other.OWN_LOCK) {
            lines.add((isDurable() ? "@Ephemeral " : "") + "private final Lock lock = new ReentrantLock();");
        }
        String annotation = switch (place) {
            case OWN -> call.annotation;
            case CHECKPOINTED_SERVICE -> "@Checkpointed ";
            case DURABLE_SERVICE -> "@Journaled ";
            case WOVEN_BEAN, UNWOVEN_BEAN -> "";
        };
        for (int key = 0; key < 2; key++) {
            lines.add("public %slong value%s() { %s }"
                    .formatted(monitor(), key, locked("return " + fill(kind.value, key, 0) + ";")));
        }
        lines.add(method(
                other == Other.ANNOTATED ? annotation : "",
                "other",
                "Gate.enter(); " + fill(kind.addition, 0, Cell.OTHER_AMOUNT)));
        for (Use use : uses()) {
            if (place != Place.OWN && use != Use.NONE) {
                // A service has a query without the annotation, and one with it.
                lines.add(method(use == Use.READ ? "" : annotation, "use" + use, statement(use)));
            }
        }
        return String.join("\n", lines);
    }

    private String method(String annotation, String name, String body) {
        return "%spublic %svoid %s() { %s }".formatted(annotation, monitor(), name, locked(body));
    }

    private String statement(Use use) {
        return switch (use) {
            case NONE -> "";
            case READ -> "Gate.consume(" + fill(kind.value, 0, 0) + ");";
            case ITERATION -> "for (int each : " + fill(kind.elements, 0, 0) + ") Gate.consume(each);";
            case OTHER_KEY -> fill(kind.addition, 1, Cell.FAILED_AMOUNT);
            case SAME_KEY ->
                fill(kind.addition, 0, Cell.FAILED_AMOUNT) + (writesSecond(use) ? statement(Use.OTHER_KEY) : "");
        };
    }

    private String fill(String template, int key, int amount) {
        return StateKind.fill(template, kind.hasKeys() || key == 0 ? "first" : "second", key, amount);
    }

    private String locked(String body) {
        return other == Other.OWN_LOCK ? "lock.lock(); try { " + body + " } finally { lock.unlock(); }" : body;
    }

    private String monitor() {
        return other == Other.SYNCHRONIZED || other == Other.ANNOTATED_SYNCHRONIZED ? "synchronized " : "";
    }

    private String modifier() {
        return access == Access.PRIVATE ? "private " : "";
    }
}
