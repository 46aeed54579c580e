package com.acme;

import dev.reknit.Checkpointed;
import dev.reknit.Journaled;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Compares JDK data, in a final field and in a part, with a twin that never fails. */
@Checkpointed
public class Data {
    private static int calls;

    private final Holdings own = new Holdings();
    private final List<Holdings> parts = new ArrayList<>();

    @Journaled
    void step(int i, boolean fails) throws Exception {
        calls++;
        if (parts.isEmpty()) {
            parts.add(new Holdings());
        }
        own.change(i);
        parts.get(0).change(i);
        if (fails) {
            throw new ArithmeticException();
        }
    }

    /** The arguments are the first step, the end of the steps, and how to finish. */
    public static void main(String[] arguments) throws Exception {
        int from = Integer.parseInt(arguments[0]);
        int to = Integer.parseInt(arguments[1]);
        Data data = new Data();
        int replayed = calls;
        Holdings twin = new Holdings();
        for (int i = 0; i < to; i++) {
            if (i >= from) {
                try {
                    data.step(i + 9, true);
                } catch (ArithmeticException expected) {
                    data.compare(twin);
                }
                data.step(i, false);
            }
            twin.change(i);
        }
        data.compare(twin);
        System.out.println("checked " + to + ", replayed " + replayed);
        if (arguments[2].equals("kill")) {
            Runtime.getRuntime().halt(0);
        }
    }

    private void compare(Holdings twin) {
        Map<String, String> expected = twin.describe();
        for (Holdings each : parts.isEmpty() ? List.of(own) : List.of(own, parts.get(0))) {
            each.describe().forEach((name, value) -> {
                if (!value.equals(expected.get(name))) {
                    throw new AssertionError(name + ": " + value + ", expected " + expected.get(name));
                }
            });
        }
    }
}
