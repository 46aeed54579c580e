package dev.reknit.api.behaviour;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/** An error of javac in the output of Maven. The path is relative to the checkout. */
record CompilerError(String path, String message) {
    private static final Pattern ERROR =
            Pattern.compile("(?m)^\\[ERROR] (.+\\.java):\\[[\\d,]+] (.*(?:\\R(?:\\[ERROR] )?  .*)*)");

    static List<CompilerError> readAll(Path log, Path checkout) throws IOException {
        Path root = checkout.toRealPath();
        return ERROR.matcher(new String(Files.readAllBytes(log), StandardCharsets.UTF_8))
                .results()
                .map(each -> new CompilerError(
                        JavaSource.relative(root, Path.of(each.group(1))),
                        each.group(2).replace("[ERROR]", "").replaceAll("\\s+", " ")))
                .distinct()
                .toList();
    }
}
