package dev.reknit.libraries.threads;

import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;

/**
 * A seeded class whose nested, failing calls write to state by many routes, on one thread. Its {@code run} prints
 * the state after each call.
 */
final class RandomClass {
    private static final int FIELDS = 4;
    private static final int METHODS = 8;

    /** The kinds with which the checksums were recorded. The recorded release does not undo writes to Guava's cache. */
    private static final List<StateKind> KINDS = List.copyOf(EnumSet.complementOf(EnumSet.of(
            StateKind.GUAVA, StateKind.LARGE_ARRAY, StateKind.LIST_ELEMENT, StateKind.LINKED_MAP, StateKind.TREE_MAP)));

    private final Random random;
    private final String name;
    private final String annotation;
    private final boolean isDurable;
    private final List<Field> fields = new ArrayList<>();
    private final List<String> members = new ArrayList<>();
    private final List<String> partMembers = new ArrayList<>();
    private final List<String> initializers = new ArrayList<>();
    private final List<String> helpers = new ArrayList<>();

    /** A field of {@code this} or of {@code this.part}. */
    private record Field(StateKind kind, String owner, String name) {
        String path() {
            return owner + "." + name;
        }
    }

    RandomClass(int seed) {
        random = new Random(seed * 0x9E3779B97F4A7C15L);
        name = "Random" + seed;
        annotation = pick("@Checkpointed", "@Checkpointed", "@Checkpointed", "@Atomic", "@Journaled");
        isDurable = annotation.equals("@Journaled") || (annotation.equals("@Atomic") && random.nextBoolean());
    }

    void addTo(Application application) throws IOException {
        for (int i = 0; i < FIELDS; i++) {
            declare("f" + i);
        }
        List<String> calls = new ArrayList<>();
        for (int i = 0; i < METHODS; i++) {
            members.add(method(i));
            for (boolean fails : List.of(true, false, true)) {
                calls.add("try { %s print(\"m%s returned\"); } catch (Exception e) { print(\"m%s \" + describe(e)); }"
                        .formatted(call(i, fails), i, i)
                        .replace("this.", "it.")
                        .replace("print(", "it.print("));
            }
        }
        List<String> values = fields.stream().map(RandomClass::show).toList();
        application.add(
                "org.library", name + "Unwoven", "public class %sUnwoven {\n%s}\n".formatted(name, lines(helpers, 4)));
        application.add("com.acme", name, """
                %spublic class $name {
                    static class Part {
                %s    }
                    static class Woven {
                %s    }
                    private final Part part = new Part();
                %s    $name() {
                %s    }
                    private void print(String call) { System.out.println("$name " + call + %s); }
                    static String describe(Exception e) {
                        return e.getClass().getSimpleName() + e.getSuppressed().length;
                    }
                    public static void run() {
                        $name it = new $name();
                %s    }
                }
                """.formatted(
                        isDurable ? "@Checkpointed(recoverFinals = true)\n" : "",
                        lines(partMembers, 8),
                        lines(helpers, 8),
                        lines(members, 4),
                        lines(initializers, 8),
                        String.join(" + ", values),
                        lines(calls, 8))
                .replace("$name", name));
    }

    private void declare(String field) {
        List<StateKind> kinds =
                KINDS.stream().filter(each -> !isDurable || each.canBeDurable()).toList();
        StateKind kind = kinds.get(random.nextInt(random.nextInt(4) == 0 ? 3 : kinds.size()));
        boolean isInPart = random.nextInt(3) == 0;
        List<String> target = isInPart ? partMembers : members;
        fields.add(new Field(kind, isInPart ? "this.part" : "this", field));
        String modifiers = pick("private ", "private ", "private ", "", "public ")
                + (kind.isPrimitive() ? "" : pick("final ", ""));
        target.add("%s%s %s = %s;".formatted(modifiers, kind.type, field, kind.initializer));
        if (kind.isPrimitive()) {
            target.add("private void %s(long more) { %s += more; }".formatted(field, field));
        } else {
            target.add("%s %s() { return %s; }".formatted(kind.type, field, field));
        }
    }

    /** Each method takes one field as an argument, and calls only the methods before it. */
    private String method(int index) {
        Field argument = fields.get(index % FIELDS);
        List<String> body = new ArrayList<>();
        for (int left = 1 + random.nextInt(4); left > 0; left--) {
            Field field = fields.get(random.nextInt(FIELDS));
            int choice = random.nextInt(10);
            if (choice < 2 && index > 0) {
                body.add("try { " + call(random.nextInt(index), random.nextBoolean()) + " } catch (Declined e) {}");
            } else if (choice == 2) {
                body.add("String.valueOf(" + fill(field.kind().value, field.path()) + ");");
            } else if (choice == 3) {
                body.add(fill(write(argument.kind()), "argument"));
            } else {
                body.add(field.kind().isPrimitive() ? writePrimitive(field) : writeObject(field));
            }
        }
        body.add("if (fails) throw new Declined();");
        return "%s(arguments = false) void m%s(%s argument, boolean fails) throws Exception {\n%s}"
                .formatted(annotation, index, argument.kind().type.replace("volatile ", ""), lines(body, 4));
    }

    private String call(int index, boolean fails) {
        return "this.m%s(%s, %s);".formatted(index, fields.get(index % FIELDS).path(), fails);
    }

    private String writePrimitive(Field field) {
        String target = field.owner() + ", \"" + field.name() + "\"";
        String template = switch (random.nextInt(7)) {
            case 0 -> "$x($n);";
            case 1 -> "Unwoven.set(" + target + ", $x + $n);";
            case 2 -> "Unwoven.field(" + target + ").setLong(" + field.owner() + ", $x + $n);";
            case 3 -> store("LongConsumer", field.owner() + "::" + field.name()) + ".accept($n);";
            case 4 -> "Unwoven.run(() -> $x += $n);";
            default -> "$x += $n;";
        };
        return fill(template, field.path());
    }

    private String writeObject(Field field) {
        StateKind kind = field.kind();
        String write = write(kind);
        String path = field.path();
        return switch (random.nextInt(13)) {
            case 0 -> fill(write, path + "()");
            case 1 -> "Woven." + helper("void", kind, fill(write, "x")) + "(" + path + ");";
            case 2 -> name + "Unwoven." + helper("void", kind, fill(write, "x")) + "(" + path + ");";
            case 3 -> fill(write, "((%s) Unwoven.get(%s, \"%s\"))".formatted(kind.type, field.owner(), field.name()));
            case 4 -> fill(write, store(kind.type, path));
            case 5 -> store("Runnable", "() -> { " + fill(write, path) + " }") + ".run();";
            case 6 -> {
                String factory = helper("Runnable", kind, "return () -> { " + fill(write, "x") + " };");
                yield store("Runnable", name + "Unwoven." + factory + "(" + path + ")") + ".run();";
            }
            case 7 -> "Collections.singleton(" + path + ").stream().forEach(x -> { " + fill(write, "x") + " });";
            case 8, 9 -> fill(writeByStoredReference(field), path);
            default -> fill(write, path);
        };
    }

    /** Writes through a method reference or a view that the constructor has stored. */
    private String writeByStoredReference(Field field) {
        String path = field.path();
        return switch (field.kind()) {
            case ATOMIC_LONG -> store("LongSupplier", path + "::incrementAndGet") + ".getAsLong();";
            case ATOMIC_REFERENCE -> store("IntConsumer", path + "::set") + ".accept($n);";
            case ATOMIC_ARRAY -> store("IntConsumer", path + "::incrementAndGet") + ".accept($k);";
            case ADDER, METER -> store("Runnable", path + "::increment") + ".run();";
            case ARRAY -> store("ObjIntConsumer<int[]>", "Arrays::fill") + ".accept($x, $n);";
            case HASH_MAP, CONCURRENT_MAP, SKIP_LIST_MAP, CAFFEINE ->
                random.nextBoolean()
                        ? store("BiConsumer<Integer, Integer>", path + "::put") + ".accept($k, $n);"
                        : store(
                                        "Set<Integer>",
                                        path + (field.kind() == StateKind.CAFFEINE ? ".asMap()" : "") + ".keySet()")
                                + ".remove($k);";
            default -> store("IntConsumer", path + "::add") + ".accept($n);";
        };
    }

    private String write(StateKind kind) {
        if (random.nextBoolean()) {
            return kind.addition;
        }
        return switch (kind) {
            case FIELD, VOLATILE, METER -> kind.addition;
            case ATOMIC_LONG, ATOMIC_REFERENCE ->
                pick("$x.set($n);", "$x.getAndUpdate(v -> v + $n);", "$x.compareAndSet($x.get(), $n);");
            case ATOMIC_ARRAY -> "$x.getAndSet($k, $n);";
            case ADDER -> "$x.sumThenReset();";
            case ARRAY -> pick("Arrays.fill($x, $n);", "System.arraycopy(new int[] {$n}, 0, $x, $k, 1);");
            case HASH_MAP, CONCURRENT_MAP, SKIP_LIST_MAP -> writeMap();
            case CAFFEINE ->
                pick(
                        "$x.invalidate($k);",
                        "$x.get($n, k -> k);",
                        "$x.invalidateAll();",
                        writeMap().replace("$x", "$x.asMap()"));
            case ARRAY_LIST, SYNCHRONIZED_LIST, COPY_ON_WRITE_LIST ->
                pick("$x.subList(0, 0).add($n);", "$x.replaceAll(v -> v + 1);", "Collections.reverse($x);");
            default ->
                pick(
                        "$x.removeIf(v -> v % 2 == $k);",
                        "Collections.addAll($x, $n, $k);",
                        "List.of($n, $k).stream().forEach($x::add);",
                        "{ var i = $x.iterator(); if (i.hasNext()) { i.next(); i.remove(); } }");
        };
    }

    private String writeMap() {
        return pick(
                "$x.keySet().remove($k);",
                "$x.values().clear();",
                "$x.replaceAll((k, v) -> v + $n);",
                "$x.computeIfAbsent($n, k -> k);",
                "for (var entry : $x.entrySet()) entry.setValue($n);",
                "for (var i = $x.keySet().iterator(); i.hasNext(); ) if (i.next() == $k) i.remove();");
    }

    /** Declares a field that the constructor sets, and returns its name. */
    private String store(String type, String value) {
        String field = "stored" + initializers.size();
        String modifiers =
                pick("@Ephemeral private final", "private static", isDurable ? "@Ephemeral private" : "private final");
        members.add(modifiers + " " + type + " " + field + ";");
        // The build rejects a visible alias in a durable class, since it would not outlast a recovery. None happens.
        String assignment = isDurable ? "{ %1$s alias = %3$s; %2$s = alias; }" : "%2$s = %3$s;";
        initializers.add(assignment.formatted(type, field, value));
        return field;
    }

    /** Declares a method in both the woven and the unwoven helper class, and returns its name. */
    private String helper(String result, StateKind kind, String body) {
        String method = "write" + helpers.size();
        helpers.add("public static %s %s(%s x) { %s }".formatted(result, method, kind.type, body));
        return method;
    }

    private static String show(Field field) {
        String template = switch (field.kind()) {
            case ARRAY -> "Arrays.toString($x)";
            case HASH_SET -> "new TreeSet<>($x)";
            case HASH_MAP, CONCURRENT_MAP -> "new TreeMap<>($x)";
            case CAFFEINE -> "new TreeMap<>($x.asMap())";
            case METER -> "$x.count()";
            default -> "$x";
        };
        return "\" " + field.name() + ":" + field.kind() + "=\" + " + template.replace("$x", field.path());
    }

    private String fill(String template, String target) {
        return StateKind.fill(template, target, random.nextInt(2), 1 + random.nextInt(9));
    }

    private String pick(String... choices) {
        return choices[random.nextInt(choices.length)];
    }

    private static String lines(List<String> lines, int indent) {
        return String.join("\n", lines).indent(indent);
    }
}
