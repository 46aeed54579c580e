package dev.reknit.weaver.fuzz;

import java.util.Map;

/**
 * A class file that is fed to the weaver.
 *
 * @param name its origin, for messages
 * @param isMutant whether it results from blind mutation of a class file
 * @param others the class files that only this one refers to, by internal name
 */
record Sample(String name, byte[] classFile, boolean isMutant, Map<String, byte[]> others) {
    Sample(String name, byte[] classFile) {
        this(name, classFile, Map.of());
    }

    Sample(String name, byte[] classFile, Map<String, byte[]> others) {
        this(name, classFile, false, others);
    }

    static Sample mutant(String name, byte[] classFile) {
        return new Sample(name, classFile, true, Map.of());
    }
}
