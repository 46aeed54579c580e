package dev.reknit.cluster;

import java.util.List;
import java.util.Map;

/** The interface of a replicated test object. */
public interface Stock {
    /** Adds an amount, and returns the new count. */
    int put(String article, int amount);

    /** Removes an amount; throws an {@link IllegalStateException} if there is too little. */
    int take(String article, int amount);

    /** Adds several amounts at once, and returns the new count. */
    int putAll(String article, List<Long> amounts);

    /** Returns the count. */
    int left(String article);

    /** Returns the number of calls that have changed it. */
    int changes();

    /** Returns a list that grows by one element with each call. */
    List<String> note(String text);

    /** Returns the time of the last call, and a random number. */
    Map<String, Long> moment();

    /** Adds one, at its own {@link Pace}, and is retried repeatedly. */
    int slowly(String article);

    /** Changes something in a method that is not journaled. */
    void spoil();

    /** Returns the live list of notes. */
    List<String> notes();

    /** Returns a copy of that list, built with temporary objects. */
    List<String> sortedNotes();

    /** Stores its arguments. */
    void keep(List<String> list, byte[] bytes);

    /** Returns the stored list itself. */
    List<String> keptList();

    /** Returns the stored bytes themselves. */
    byte[] keptBytes();

    /** Changes them, or a date, in a method that is not journaled. */
    void spoilPart(boolean date);

    /** Recurses infinitely. */
    int overflow();

    /** Adds one, and is retried because its first result is late. */
    Object late();
}
