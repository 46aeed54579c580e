package com.acme;

import java.util.function.Supplier;

/**
 * Runs the cases of one release. A source line that ends with a list of releases belongs only to those: release 1 saves
 * the state, release 2 is refactored, and release 3 follows the advice that release 2 gets.
 */
public class Steps {
    static int release;

    public static void main(String[] arguments) {
        release = Integer.parseInt(arguments[0]);
        Finals.run();
        Collected.run();
        Transients.run();
        Hierarchy.run();
        Moves.run();
        Runtime.getRuntime().halt(0);
    }

    static void print(String name, Supplier<Object> step) {
        try {
            System.out.println(name + ": " + step.get());
        } catch (RuntimeException | AssertionError failure) {
            System.out.println(name + ": " + failure.getClass().getSimpleName() + " " + failure.getMessage());
        }
    }
}
