package dev.reknit.cluster;

import java.util.List;
import java.util.Map;

/** What the tests do with an object that several members have. */
public interface Stock {
    /** Adds to what there is; how much there is then. */
    int put(String article, int amount);

    /** Takes something away; throws an {@link IllegalStateException} if there is too little. */
    int take(String article, int amount);

    /** Adds several amounts at once; how much there is then. */
    int putAll(String article, List<Long> amounts);

    /** How much there is. */
    int left(String article);

    /** How many calls have changed it. */
    int changes();

    /** A list that has one element more each time. */
    List<String> note(String text);

    /** When the last call was made, and a number by chance. */
    Map<String, Long> moment();

    /** Adds one, at its own {@link Pace}, and is tried again and again. */
    int slowly(String article);

    /** Changes something in a method that is not journaled. */
    void spoil();

    /** The list of notes itself. */
    List<String> notes();

    /** A copy of it, made with scratch objects. */
    List<String> sortedNotes();

    /** Keeps what it is given. */
    void keep(List<String> list, byte[] bytes);

    /** That list itself. */
    List<String> keptList();

    /** Those bytes themselves. */
    byte[] keptBytes();

    /** Changes them, or a date, in a method that is not journaled. */
    void spoilPart(boolean date);

    /** Calls itself without end. */
    int overflow();

    /** Adds one, and is tried again since its first result is late. */
    Object late();
}
