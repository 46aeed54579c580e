package dev.reknit.jdbc.evolution;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** One version of a generated application. Each field and workflow has an id, which no refactoring changes. */
final class Application {
    final List<Type> types = new ArrayList<>();
    final List<Flow> flows = new ArrayList<>();

    /** The names that the setting {@code acceptLoss} lists. */
    final Set<String> lost = new TreeSet<>();

    /** A durable class, whose key is an enum with two constants. */
    static final class Type {
        int id;
        String name = "";
        String store = "default";
        String firstKey = "NORTH";
        final List<String> formerNames = new ArrayList<>();
        final List<Field> fields = new ArrayList<>();
    }

    /** How a field holds its number. */
    enum Form {
        NUMBER("long %s", "%s", "%s = v"),
        RECORD("Money %s", "(%s == null ? 0 : %s.cents())", "%s = new Money(v)"),
        LIST("List<Long> %s = new ArrayList<>()", "(%s.isEmpty() ? 0 : %s.get(0))", "%s.add(v)"),
        PART("Part %s = new Part()", "%s.value", "%s.value = v");

        final List<String> code;

        Form(String declaration, String read, String write) {
            code = List.of(declaration, read, write);
        }
    }

    record Field(int id, String name, Form form, List<String> formerNames) {
        String code(int index) {
            return form.code.get(index).replace("%s", name);
        }
    }

    /** A workflow; {@code storedName} is empty unless it is declared. */
    record Flow(int id, String type, String method, String storedName) {
        String name() {
            return storedName.isEmpty() ? type + "." + method : storedName;
        }
    }

    Application copy() {
        Application copy = new Application();
        for (Type each : types) {
            Type type = new Type();
            type.id = each.id;
            type.name = each.name;
            type.store = each.store;
            type.firstKey = each.firstKey;
            type.formerNames.addAll(each.formerNames);
            type.fields.addAll(each.fields);
            copy.types.add(type);
        }
        copy.flows.addAll(flows);
        copy.lost.addAll(lost);
        return copy;
    }

    Set<Integer> ids() {
        return Stream.concat(
                        types.stream().flatMap(each -> each.fields.stream()).map(Field::id),
                        flows.stream().map(Flow::id))
                .collect(Collectors.toSet());
    }

    /**
     * Returns the source of {@code com.acme.App}. It passes the id of each field that it finds empty, and of each
     * workflow that it executes, to a consumer. It changes nothing before it has read everything.
     */
    String source() {
        StringBuilder classes = new StringBuilder();
        StringBuilder loads = new StringBuilder();
        StringBuilder calls = new StringBuilder();
        for (Type type : types) {
            classes.append("""
                    enum Key%1$d { %2$s, SOUTH }
                    %3$s @Checkpointed(store = "%4$s") class %5$s {
                        @Key private final Key%1$d key;
                        %5$s(Key%1$d key) { this.key = key; }
                    """.formatted(type.id, type.firstKey, annotation(type.formerNames), type.store, type.name));
            StringBuilder fill = new StringBuilder();
            for (Field each : type.fields) {
                classes.append(annotation(each.formerNames) + " private " + each.code(0) + ";\n");
                fill.append("v = %dL * 2 + key.ordinal(); if (%s != v) { %s; empty.add(%1$d); }\n"
                        .formatted(each.id, each.code(1), each.code(2)));
            }
            classes.append("@Journaled List<Integer> fill() { List<Integer> empty = new ArrayList<>(); long v;\n" + fill
                    + "return empty; } }\n");
            String all = "for (Key%1$d each : Key%1$d.values()) Checkpoints.get(%2$s.class, each)"
                    .formatted(type.id, type.name);
            loads.append(all + ";\n");
            calls.append(all + ".fill().forEach(to);\n");
        }
        for (Flow each : flows) {
            classes.append("""
                    class %s {
                        @Workflow(name = "%s") void %s(@Key String order) { charge(); }
                        @Step void charge() { App.to.accept(%d); }
                    }
                    """.formatted(each.type, each.storedName, each.method, each.id));
            loads.append("%1$s flow%2$d = new %1$s(); Workflows.serve(flow%2$d);\n".formatted(each.type, each.id));
            calls.append("flow%d.%s(\"order\");\n".formatted(each.id, each.method));
        }
        return """
                package com.acme;
                import dev.reknit.*;
                import dev.reknit.runtime.durable.Checkpoints;
                import dev.reknit.workflow.Workflows;
                import java.util.*;
                import java.util.function.Consumer;
                record Money(long cents) {}
                class Part { long value; }
                %s
                public class App implements Consumer<Consumer<Integer>> {
                    static Consumer<Integer> to;
                    public void accept(Consumer<Integer> receiver) { to = receiver; %s %s }
                }
                """.formatted(classes, loads, calls);
    }

    private static String annotation(List<String> formerNames) {
        return formerNames.isEmpty() ? "" : "@FormerNames({\"" + String.join("\", \"", formerNames) + "\"})";
    }
}
