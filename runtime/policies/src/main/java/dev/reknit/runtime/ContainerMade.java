package dev.reknit.runtime;

/**
 * Recognizes proxies, mocks and other classes that containers generate.
 *
 * @deprecated Use {@link GeneratedClasses}.
 * @hidden Internal; not part of the API.
 */
@Deprecated
public final class ContainerMade {
    private ContainerMade() {}

    /** Returns whether a container or a compiler generated the class. */
    public static boolean isContainerMade(String binaryName, boolean synthetic) {
        return GeneratedClasses.isContainerMade(binaryName, synthetic);
    }

    /** Returns whether the class is known to delegate all calls to another object. */
    public static boolean isKnownToPassOn(String binaryName) {
        return GeneratedClasses.isKnownToPassOn(binaryName);
    }

    /** Returns the class itself, or its nearest superclass that was not generated. */
    public static Class<?> bean(Class<?> type) {
        return GeneratedClasses.bean(type);
    }
}
