package dev.reknit.jdbc.evolution;

import dev.reknit.jdbc.evolution.Application.Field;
import dev.reknit.jdbc.evolution.Application.Flow;
import dev.reknit.jdbc.evolution.Application.Form;
import dev.reknit.jdbc.evolution.Application.Type;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/** Edits an application at random, and keeps a second version that has done what the refusals ask for. */
final class Refactorings {
    enum Kind {
        ADD_FIELD,
        ADD_CLASS,
        ADD_WORKFLOW,
        REMOVE_FIELD,
        REMOVE_CLASS,
        REMOVE_WORKFLOW,
        RENAME_FIELD,
        RETYPE_OR_EXTRACT_FIELD,
        RENAME_CLASS,
        RENAME_KEY,
        CHANGE_STORE,
        RENAME_WORKFLOW,
        MOVE_WORKFLOW
    }

    final Application edited;
    final Application remedied;
    final List<Kind> kinds = new ArrayList<>();

    /** The names of the fields, classes and workflows that were removed on purpose. */
    final Set<String> removed = new HashSet<>();

    private final Random random;
    private final AtomicInteger ids;

    Refactorings(Application before, Random random, AtomicInteger ids) {
        this.edited = before.copy();
        this.remedied = before.copy();
        this.random = random;
        this.ids = ids;
    }

    boolean onlyAddsOrOnlyRemoves() {
        return Stream.of("ADD", "REMOVE")
                .anyMatch(start -> kinds.stream().allMatch(each -> each.name().startsWith(start)));
    }

    /** Applies one edit, unless the application has nothing for it. */
    void apply(Kind kind) {
        int id = ids.incrementAndGet();
        Type type = edited.types.get(random.nextInt(edited.types.size()));
        Type twin = remedied.types.get(edited.types.indexOf(type));
        Field field = type.fields.isEmpty() ? null : type.fields.get(random.nextInt(type.fields.size()));
        int flow = edited.flows.isEmpty() ? -1 : random.nextInt(edited.flows.size());
        if ((field == null && kind.name().endsWith("FIELD") && kind != Kind.ADD_FIELD)
                || (flow < 0 && kind.name().endsWith("WORKFLOW") && kind != Kind.ADD_WORKFLOW)
                || (edited.types.size() == 1 && kind == Kind.REMOVE_CLASS)) {
            return;
        }
        kinds.add(kind);
        switch (kind) {
            case ADD_FIELD -> {
                Field added = new Field(id, "f" + id, Form.values()[random.nextInt(4)], List.of());
                List.of(type, twin).forEach(each -> each.fields.add(added));
            }
            case ADD_CLASS -> List.of(edited, remedied).forEach(each -> each.types.add(newType(id)));
            case ADD_WORKFLOW ->
                List.of(edited, remedied).forEach(each -> each.flows.add(new Flow(id, "W" + id, "run", "")));
            case REMOVE_FIELD -> {
                List.of(type, twin).forEach(each -> removeField(each, field.id()));
            }
            case REMOVE_CLASS -> {
                edited.types.remove(type);
                remedied.types.remove(twin);
                removed.add("com.acme." + twin.name);
                removed.addAll(twin.formerNames);
            }
            case REMOVE_WORKFLOW -> {
                edited.flows.remove(flow);
                removed.add(remedied.flows.remove(flow).name());
            }
            case RENAME_FIELD -> {
                type.fields.set(
                        type.fields.indexOf(field), new Field(field.id(), "f" + id, field.form(), field.formerNames()));
                twin.fields.replaceAll(each -> each.id() != field.id()
                        ? each
                        : new Field(
                                each.id(),
                                "f" + id,
                                each.form(),
                                Stream.concat(each.formerNames().stream(), Stream.of(each.name()))
                                        .toList()));
            }
            case RETYPE_OR_EXTRACT_FIELD -> {
                Form other = Form.values()[(field.form().ordinal() + 1 + random.nextInt(3)) % 4];
                type.fields.set(type.fields.indexOf(field), new Field(field.id(), "f" + id, other, List.of()));
            }
            case RENAME_CLASS -> {
                twin.formerNames.add("com.acme." + twin.name);
                List.of(type, twin).forEach(each -> each.name = "C" + id);
            }
            case RENAME_KEY -> type.firstKey = "K" + id;
            case CHANGE_STORE -> type.store = type.store.equals("default") ? "other" : "default";
            case RENAME_WORKFLOW, MOVE_WORKFLOW -> {
                Flow old = edited.flows.get(flow);
                String owner = kind == Kind.MOVE_WORKFLOW ? "W" + id : old.type();
                edited.flows.set(flow, new Flow(old.id(), owner, "run" + id, old.storedName()));
                remedied.flows.set(
                        flow,
                        new Flow(
                                old.id(),
                                owner,
                                "run" + id,
                                remedied.flows.get(flow).name()));
            }
        }
    }

    private void removeField(Type owner, int id) {
        owner.fields.stream().filter(each -> each.id() == id).forEach(each -> {
            removed.add(each.name());
            removed.addAll(each.formerNames());
        });
        owner.fields.removeIf(each -> each.id() == id);
    }

    private static Type newType(int id) {
        Type type = new Type();
        type.id = id;
        type.name = "C" + id;
        type.fields.add(new Field(id, "f" + id, Form.NUMBER, List.of()));
        return type;
    }

    /** Returns the first version. */
    static Application first(Random random, AtomicInteger ids) {
        Application empty = new Application();
        empty.types.add(newType(ids.incrementAndGet()));
        Refactorings edits = new Refactorings(empty, random, ids);
        List.of(Kind.ADD_CLASS, Kind.ADD_FIELD, Kind.ADD_FIELD, Kind.ADD_WORKFLOW, Kind.ADD_WORKFLOW)
                .forEach(edits::apply);
        return edits.edited;
    }
}
