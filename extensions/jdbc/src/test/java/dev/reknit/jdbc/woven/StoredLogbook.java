package dev.reknit.jdbc.woven;

import com.acme.Logbook;
import dev.reknit.Atomic;
import dev.reknit.Checkpointed;
import dev.reknit.Journaled;
import dev.reknit.Key;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Pages whose getters add or replace a list outside of calls. */
@Checkpointed
public class StoredLogbook implements Logbook {
    @Key
    private final String key;

    private final Map<String, Page> pages = new HashMap<>();

    public StoredLogbook(String key) {
        this.key = key;
    }

    @Override
    @Journaled
    public void create(String title) {
        pages.put(title, new LazyPage(title));
    }

    @Override
    @Checkpointed(readOnly = true)
    public Page find(String title) {
        return pages.get(title);
    }

    @Override
    @Journaled
    public void edit(Page page, Runnable edit) {
        edit.run();
        if (!page.equals(pages.get(page.title()))) {
            pages.put(page.title(), page);
        }
    }

    @Override
    @Atomic
    public void editAtomically(Page page, Runnable edit) {
        edit(page, edit);
    }

    static final class LazyPage implements Page {
        private final String title;
        private final List<Margin> margins = new ArrayList<>(List.of(new Margin(0), new Margin(0)));
        private List<String> notes;

        LazyPage(String title) {
            this.title = title;
        }

        @Override
        public String title() {
            return title;
        }

        @Override
        public List<String> notes() {
            if (notes == null) {
                notes = new ArrayList<>();
            }
            return notes;
        }

        @Override
        public List<Margin> margins() {
            return margins;
        }

        @Override
        public List<String> sortedNotes() {
            notes = new ArrayList<>(notes());
            notes.sort(null);
            return notes;
        }
    }
}
