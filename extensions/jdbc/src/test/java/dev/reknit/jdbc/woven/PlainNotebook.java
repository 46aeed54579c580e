package dev.reknit.jdbc.woven;

import com.acme.Notebook;
import dev.reknit.Checkpointed;
import dev.reknit.Journaled;
import dev.reknit.Key;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/** Holds unwoven notes in several kinds of collections. */
@Checkpointed
public class PlainNotebook implements Notebook {
    @Key
    private final String key;

    private final List<Note> list = new ArrayList<>();
    private final Set<Note> hashed = new HashSet<>();
    private Set<Note> sorted = new TreeSet<>();
    private Map<Note, Boolean> concurrent = new ConcurrentHashMap<>();
    private Queue<Note> queue = new PriorityQueue<>();
    private Set<Note> immutable = Set.of();

    public PlainNotebook(String key) {
        this.key = key;
    }

    @Override
    @Journaled
    public void add(Holder holder, Note note) {
        switch (holder) {
            case CONCURRENT_KEYS -> concurrent.put(note, true);
            case IMMUTABLE_SET -> {
                List<Note> all = new ArrayList<>(immutable);
                all.add(note);
                immutable = Set.copyOf(all);
            }
            default -> notes(holder).add(note);
        }
    }

    @Override
    @Journaled
    public void addWithHistory(int id) {
        list.add(new Note(id, new History(new ArrayList<>())));
    }

    @Override
    public Collection<Note> notes(Holder holder) {
        return switch (holder) {
            case LIST -> list;
            case HASH_SET -> hashed;
            case SORTED_SET -> sorted;
            case CONCURRENT_KEYS -> concurrent.keySet();
            case PRIORITY_QUEUE -> queue;
            case IMMUTABLE_SET -> immutable;
        };
    }

    @Override
    public Note first() {
        return list.get(0);
    }

    @Override
    @Journaled
    public void edit(Holder holder, Note note) {
        switch (holder) {
            case LIST -> {}
            case CONCURRENT_KEYS -> concurrent.remove(note);
            case IMMUTABLE_SET -> {
                List<Note> others = new ArrayList<>(immutable);
                others.remove(note);
                immutable = Set.copyOf(others);
            }
            default -> notes(holder).remove(note);
        }
        note.edit();
        if (holder != Holder.LIST) {
            add(holder, note);
        }
    }

    @Override
    @Journaled
    public void editAttachment(Note note) {
        ((Editable) note.attachment).edit();
    }

    @Override
    @Journaled
    public void changeFirst(Consumer<Note> change) {
        change.accept(list.get(0));
    }
}
