package com.acme;

import dev.reknit.Checkpointed;
import dev.reknit.Journaled;
import java.util.ArrayList;
import java.util.List;

/** A beginner's single-class application: its durable classes are nested in it, and it reads their private fields. */
public final class Diary {
    private Diary() {}

    /** Adds a page, and prints all pages. */
    public static void main(String[] arguments) {
        Pages pages = new Pages();
        pages.add("page");
        System.out.println(pages.texts);
    }

    @Checkpointed
    static class Pages {
        private final List<String> texts = new ArrayList<>();

        @Journaled
        void add(String text) {
            texts.add(text + texts.size());
        }
    }
}
