package dev.reknit.scenarios;

/** The weaving mode of this JVM's classes. Each module declares its own. */
public enum Way {
    MAVEN_PLUGIN,
    BYTE_BUDDY,
    AGENT,
    ATTACH,
    AJC,
    ASPECTJ_AGENT;

    private static final String PREFIX = "reknit-scenarios-by-";

    /** Returns the weaving mode of this JVM. */
    public static Way current() {
        String module = System.getProperty("reknit.scenarios.way", "");
        for (Way each : values()) {
            if (module.equals(
                    PREFIX + each.name().toLowerCase(java.util.Locale.ROOT).replace('_', '-'))) {
                return each;
            }
        }
        throw new IllegalStateException("system property reknit.scenarios.way = \"" + module
                + "\"; allowed: a module such as " + PREFIX + "agent");
    }

    /** Whether class files are woven before they are loaded. */
    public boolean weavesFiles() {
        return this == MAVEN_PLUGIN || this == BYTE_BUDDY;
    }

    /** Whether woven classes have members that Reknit added. */
    public boolean addsMembers() {
        return this != ATTACH && this != AJC && this != ASPECTJ_AGENT;
    }
}
