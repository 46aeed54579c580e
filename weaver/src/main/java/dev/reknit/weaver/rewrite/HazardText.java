package dev.reknit.weaver.rewrite;

import dev.reknit.runtime.event.WeaveCode;
import dev.reknit.weaver.check.Problem;
import java.util.List;

/** Encodes problems as the constant that the runtime's {@code ReplayHazards} reads. */
final class HazardText {
    /** A constant has room for 65,535 bytes, and a character takes up to three. */
    private static final int MAX_LENGTH = 21_000;

    private HazardText() {}

    /** Puts errors first, so that truncation cannot drop them all. */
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
