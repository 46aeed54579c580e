package dev.reknit.cluster.woven;

import dev.reknit.Checkpointed;
import dev.reknit.Journaled;
import dev.reknit.Key;
import dev.reknit.Replicated;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;

/** A large object whose exceptions carry a list. */
@Replicated
@Checkpointed
public class Roster {
    @Key
    private final String key;

    private final List<String> names = new ArrayList<>();

    Roster(String key) {
        this.key = key;
        for (int i = 0; i < 5000; i++) {
            names.add("name " + i);
        }
    }

    static final class Invalid extends RuntimeException {
        private static final long serialVersionUID = 1;

        @SuppressWarnings("serial")
        final List<String> errors;

        Invalid(List<String> errors) {
            this.errors = errors;
        }
    }

    @Journaled
    void add(String name) {
        List<String> errors = new ArrayList<>();
        names.add(name);
        if (name.length() < 3) {
            errors.add("too short");
            throw new Invalid(errors);
        }
    }

    @Journaled
    void addOrNote(String name) {
        try {
            add(name);
        } catch (Invalid invalid) {
            names.add("errors");
            names.addAll(invalid.errors);
        }
    }

    @Checkpointed(readOnly = true)
    int added() {
        return names.size() - 5000;
    }

    /** Answers a request with the errors of its call, or with the number of added names. */
    public static final class Client implements UnaryOperator<String> {
        private final Roster roster;

        /** Creates the roster with a key. */
        public Client(String key) {
            roster = new Roster(key);
        }

        @Override
        public String apply(String request) {
            try {
                switch (request) {
                    case "nested" -> roster.addOrNote("x");
                    case "count" -> {}
                    default -> roster.add(request);
                }
                return Integer.toString(roster.added());
            } catch (Invalid invalid) {
                return invalid.errors.toString();
            }
        }
    }
}
