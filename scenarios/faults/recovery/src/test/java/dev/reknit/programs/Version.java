package dev.reknit.programs;

import java.nio.file.Path;

/**
 * The sample classes in each form.
 *
 * @param plain as compiled, for the model
 * @param woven the same, woven
 * @param next the woven classes of every second run
 * @param isVerified whether the runtime verifies each call, and makes no fallback comparisons
 */
record Version(Classes plain, Classes woven, Classes next, boolean isVerified) {
    /** As this build wove them. */
    static final Version OF_THIS_BUILD = new Version(
            Classes.in(Path.of(System.getProperty("reknit.programs.plain"))),
            Classes.in(Path.of(System.getProperty("reknit.programs.woven"))));

    /** The same in the verification mode. */
    static final Version VERIFIED = new Version(OF_THIS_BUILD.plain, OF_THIS_BUILD.woven, OF_THIS_BUILD.next, true);

    /** The same with command logging. */
    static final Version LOGGING_CALLS =
            new Version(OF_THIS_BUILD.plain, OF_THIS_BUILD.woven.replacing("reknit$effects", "reknit$ignored"));

    /** Changes the journal mode with each run. */
    static final Version ALTERNATING =
            new Version(OF_THIS_BUILD.plain, LOGGING_CALLS.woven, OF_THIS_BUILD.woven, false);

    /** Changes a method body with each run. */
    Version(Classes plain, Classes woven) {
        this(plain, woven, woven.replacing("first release", "later release"), false);
    }

    Classes ofRun(int number) {
        return number % 2 == 0 ? woven : next;
    }

    /** Removes the steps that its journal mode cannot recover, or that need fallback comparisons. */
    Plan supported(Plan plan) {
        if (isVerified) {
            // Unwoven code reads that field outside of calls, so only a comparison finds the change of its builder.
            return plan.with(plain.everyday(), use -> !use.text().contains("human.name.append"));
        }
        return this == OF_THIS_BUILD
                ? plan
                : plan.with(plain.everyday(), use -> !use.text().endsWith(Program.Use.UNREPLAYABLE));
    }
}
