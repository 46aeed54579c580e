package dev.reknit.runtime.config;

import java.util.Comparator;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Finds the name that a misspelt one was meant to be.
 *
 * @hidden Internal; not part of the API.
 */
public final class Spelling {
    /**
     * The maximum length of a name to compare. Longer names are not typed by hand, and comparing them takes quadratic
     * time and space.
     */
    private static final int LONGEST = 200;

    private Spelling() {}

    /**
     * Returns the known name closest to a wrong one; empty if none is close, or the name has more than 200 letters.
     * Ties go to the first in alphabetical order.
     */
    public static Optional<String> nearest(String wrong, Stream<String> known) {
        if (wrong.length() > LONGEST) {
            return Optional.empty();
        }
        int far = Math.max(2, wrong.length() / 3);
        return known.distinct()
                .filter(each -> Math.abs(each.length() - wrong.length()) <= far && distance(wrong, each) <= far)
                .min(Comparator.<String>comparingInt(each -> distance(wrong, each))
                        .thenComparing(Comparator.naturalOrder()));
    }

    /**
     * Returns the number of letters that must be inserted, deleted, replaced or swapped with a neighbour to turn one
     * text into the other, ignoring case. This is the restricted Damerau-Levenshtein distance, and takes O(n·m) time
     * and space.
     */
    static int distance(String from, String to) {
        String a = from.toLowerCase(Locale.ROOT);
        String b = to.toLowerCase(Locale.ROOT);
        int[][] cost = new int[a.length() + 1][b.length() + 1];
        for (int i = 0; i <= a.length(); i++) {
            for (int j = 0; j <= b.length(); j++) {
                cost[i][j] = i == 0 || j == 0 ? i + j : step(cost, a, b, i, j);
            }
        }
        return cost[a.length()][b.length()];
    }

    private static int step(int[][] cost, String a, String b, int i, int j) {
        int replaced = cost[i - 1][j - 1] + (a.charAt(i - 1) == b.charAt(j - 1) ? 0 : 1);
        int least = Math.min(replaced, 1 + Math.min(cost[i - 1][j], cost[i][j - 1]));
        boolean swapped = i > 1 && j > 1 && a.charAt(i - 1) == b.charAt(j - 2) && a.charAt(i - 2) == b.charAt(j - 1);
        return swapped ? Math.min(least, 1 + cost[i - 2][j - 2]) : least;
    }
}
