package dev.reknit.api.behaviour;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/** The pages of the manual that have moved, as {@code site/moved.txt} lists them. */
final class MovedPages {
    private static final String MANUAL = "docs/";

    /** The present path for each former one, both relative to the manual. */
    private final Map<String, String> moves = new HashMap<>();

    MovedPages(Path checkout) throws IOException {
        Path list = checkout.resolve("site/moved.txt");
        if (Files.exists(list)) {
            for (String line : Files.readAllLines(list)) {
                if (!line.isBlank() && !line.startsWith("#")) {
                    String[] paths = line.split(" +");
                    moves.put(paths[0], paths[1]);
                }
            }
        }
    }

    /** Returns the present path of a release's file. Both are relative to the root of their checkout. */
    String presentPath(String path) {
        String page = path.startsWith(MANUAL) ? moves.get(path.substring(MANUAL.length())) : null;
        return page == null ? path : MANUAL + page;
    }

    /** Returns a source file in which the strings name the moved pages by their former paths. */
    String withFormerPaths(String source) {
        if (!source.contains(".md\"")) {
            return source;
        }
        String result = source;
        for (Map.Entry<String, String> move : moves.entrySet()) {
            for (String start : new String[] {"\"", MANUAL}) {
                result = result.replace(start + move.getValue() + '"', start + move.getKey() + '"');
            }
        }
        return result;
    }
}
