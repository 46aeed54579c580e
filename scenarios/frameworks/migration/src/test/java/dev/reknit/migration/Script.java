package dev.reknit.migration;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;

/**
 * A server that answers each attempt by the next letter of a string, and repeats the last one: {@code i} is an I/O
 * error, {@code w} a wrapped one, {@code n} a missing file, {@code b} a bug, and {@code .} a success.
 */
final class Script implements Callable<String> {
    private final String letters;
    private int attempts;

    Script(String letters) {
        this.letters = letters;
    }

    /** Makes a call for each script, and returns the number of attempts and the outcome of each. */
    static List<String> play(Example example, String method, List<String> scripts) {
        List<String> calls = new ArrayList<>();
        for (String each : scripts) {
            Script server = new Script(each);
            String outcome = example.call(method, server);
            calls.add(server.attempts + " " + outcome);
        }
        return calls;
    }

    /** Returns all strings of a length over an alphabet. */
    static List<String> all(String alphabet, int length) {
        return length == 0
                ? List.of("")
                : all(alphabet, length - 1).stream()
                        .flatMap(start -> alphabet.chars().mapToObj(letter -> start + (char) letter))
                        .toList();
    }

    @Override
    public String call() throws IOException {
        return switch (letters.charAt(Math.min(attempts++, letters.length() - 1))) {
            case 'i' -> throw new IOException();
            case 'w' -> throw new UncheckedIOException(new IOException());
            case 'n' -> throw new FileNotFoundException();
            case 'b' -> throw new IllegalStateException();
            default -> "ok";
        };
    }
}
