package dev.reknit.weaver.rewrite;

import dev.reknit.runtime.event.WeaveCode;
import dev.reknit.weaver.check.Problem;
import java.util.List;

/** Encodes problems as the constant that the runtime's {@code ReplayHazards} reads. */
final class HazardText {
    /**
     * The maximum length of the text. A string constant holds 65,535 bytes, and a character takes up to three bytes.
     */
    private static final int MAX_LENGTH = 21_000;

    private HazardText() {}

    /** Encodes the problems. Errors come first, so that truncation cannot drop all of them. */
    static String of(List<Problem> hazards) {
        StringBuilder errors = new StringBuilder();
        StringBuilder warnings = new StringBuilder();
        for (Problem each : hazards) {
            WeaveCode code = each.code();
            if (each.severity() == Problem.Severity.ERROR) {
                errors.append('E').append(each.line()).append('\n');
            } else if (code != null) {
                warnings.append('W')
                        .append(code.with(each.member(), each.attribute(), each.line())
                                .text())
                        .append('\n');
            }
        }
        errors.append(warnings);
        return errors.substring(0, errors.lastIndexOf("\n", MAX_LENGTH) + 1);
    }
}
