package dev.reknit.runtime.internal;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** The remedies that the event {@code STATE_COPIED} prints. Its record is API, so it cannot gain a component. */
public final class CopyRemedies {
    /** The remedy if the cause of a copy is not known. */
    public static final String GENERAL =
            "use a JDK collection such as HashMap or ArrayList, created with new in a woven class, with immutable keys,"
                    + " or else with keys and values that are all tracked; if the state is saved, move the old value to"
                    + " a new field. For the classes of another module, set state = true for the plugin there";

    /** The publisher limits the number of events. */
    private static final Map<String, String> BY_PLACE = new ConcurrentHashMap<>();

    private CopyRemedies() {}

    /** Sets the remedy for the event about a method and a part. */
    public static void set(Object site, String part, String remedy) {
        BY_PLACE.put(site + " " + part, remedy);
    }

    /** Returns the remedy for the event about a method and a part. */
    public static String of(Object site, String part) {
        return BY_PLACE.getOrDefault(site + " " + part, GENERAL);
    }
}
