package dev.reknit.weaver.model;

import java.net.URL;

/**
 * Where a class file comes from.
 *
 * @param location identifies the jar or folder in a class loader; empty in a build
 */
public record Origin(Kind kind, String location) {
    /** The origin of the classes that a build weaves, and of those that the agent's option {@code state} selects. */
    public static final Origin OWN = new Origin(Kind.OWN, "");

    /** The origin of the classes of the project's other modules. */
    public static final Origin MODULE = new Origin(Kind.MODULE, "");

    /** The origin of the project's classes that are excluded from weaving. */
    public static final Origin EXCLUDED = new Origin(Kind.MODULE, "excluded");

    /** The origin of all other classes that cannot be woven here. */
    public static final Origin DEPENDENCY = new Origin(Kind.DEPENDENCY, "");

    /** The kinds of origin. A class loader has the last three. */
    public enum Kind {
        OWN,
        MODULE,
        DEPENDENCY,
        FOLDER,
        JAR,
        /** A jar that contains the application together with its libraries. */
        BUNDLE
    }

    /** Returns the folder or jar in which a class loader finds the class with an internal name. */
    public static Origin in(ClassLoader loader, String name) {
        String path = name.concat(".class");
        URL file = loader.getResource(path);
        String text = file == null ? "" : file.toString();
        String location = text.endsWith(path) ? text.substring(0, text.length() - path.length()) : "";
        return new Origin(location.startsWith("jar:") ? Kind.JAR : Kind.FOLDER, location);
    }

    /** Returns whether the class is out of this weaver's reach. */
    public boolean isOutOfReach() {
        return kind == Kind.MODULE || kind == Kind.DEPENDENCY;
    }

    /** Returns whether the class is in a jar of a class loader. */
    public boolean isJar() {
        return kind == Kind.JAR || kind == Kind.BUNDLE;
    }
}
