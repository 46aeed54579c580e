package dev.reknit.scenarios.durable;

import dev.reknit.runtime.durable.Checkpoints;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** An application that saves all {@link Samples}, or reports which of those saved by another process have changed. */
final class KeptSamples {
    private KeptSamples() {}

    /** The argument is "write" or "read". Exits as if it had been killed. */
    public static void main(String[] arguments) {
        Kept journaled = new Kept("journal");
        Kept checkpointed = new Kept("checkpoint");
        if (arguments[0].equals("write")) {
            Samples.all().forEach(journaled::add);
            checkpointed.addAll(Samples.all());
            Checkpoints.checkpoint(checkpointed);
        } else {
            compare(journaled).forEach(System.out::println);
            compare(checkpointed).forEach(System.out::println);
        }
        System.out.flush();
        Runtime.getRuntime().halt(0);
    }

    /** Returns the number of samples, and the differences. */
    private static List<String> compare(Kept kept) {
        List<String> wrong = new ArrayList<>();
        int count = 0;
        for (Map.Entry<String, List<@Nullable Object>> each : Samples.all().entrySet()) {
            List<@Nullable Object> found = kept.of(each.getKey());
            for (int i = 0; i < each.getValue().size(); i++) {
                String expected = Look.at(each.getValue().get(i));
                String is = i < found.size() ? Look.at(found.get(i)) : "missing";
                count++;
                if (!is.equals(expected)) {
                    wrong.add(kept + ", " + each.getKey() + ' ' + i + ": " + start(is) + " instead of "
                            + start(expected));
                }
            }
        }
        wrong.add(kept + ": " + count + " compared");
        return wrong;
    }

    private static String start(String text) {
        return text.length() > 200 ? text.substring(0, 200) + "…" : text;
    }
}
