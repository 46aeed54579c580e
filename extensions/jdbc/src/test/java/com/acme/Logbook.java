package com.acme;

import java.util.List;

/** Pages whose getter creates a list on first use. This package is not woven. */
public interface Logbook {
    void create(String title);

    Page find(String title);

    /** Runs an edit, and stores the page unless the logbook already has that instance. */
    void edit(Page page, Runnable edit);

    void editAtomically(Page page, Runnable edit);

    /** An entity of the logbook. */
    interface Page {
        String title();

        List<String> notes();

        /** Replaces the list by a sorted copy, and returns that. */
        List<String> sortedNotes();

        List<Margin> margins();
    }

    /** A mutable element of a page's list. */
    final class Margin {
        public int width;

        public Margin(int width) {
            this.width = width;
        }
    }
}
