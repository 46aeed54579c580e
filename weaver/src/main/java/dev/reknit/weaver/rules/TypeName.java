package dev.reknit.weaver.rules;

import java.util.ArrayList;
import java.util.List;

/** A type name split into segments: packages, enclosing types, and the simple name. */
@SuppressWarnings("ArrayRecordComponent") // the array is never compared
record TypeName(char[][] segments) {
    /** Splits an internal name. */
    static TypeName of(String name) {
        List<char[]> segments = new ArrayList<>(8);
        int begin = 0;
        for (int i = 0; i <= name.length(); i++) {
            if (i == name.length() || name.charAt(i) == '/' || name.charAt(i) == '$') {
                if (i > begin) {
                    segments.add(name.substring(begin, i).toCharArray());
                }
                begin = i + 1;
            }
        }
        return new TypeName(segments.toArray(char[][]::new));
    }

    /** Returns whether the type is in {@code java.lang}, so that patterns may omit its package. */
    boolean isOfJavaLang() {
        return segments.length > 2 && is(0, "java") && is(1, "lang");
    }

    private boolean is(int segment, String text) {
        return text.contentEquals(new String(segments[segment]));
    }
}
