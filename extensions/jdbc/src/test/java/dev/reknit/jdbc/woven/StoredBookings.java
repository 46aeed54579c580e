package dev.reknit.jdbc.woven;

import com.acme.Bookings;
import dev.reknit.Atomic;
import dev.reknit.Checkpointed;
import dev.reknit.Journaled;
import dev.reknit.Key;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.ConcurrentModificationException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.LinkedList;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CopyOnWriteArraySet;

/** Bookings that callers find, edit and save. */
@Checkpointed(recoverFinals = true)
public class StoredBookings implements Bookings {
    @Key
    private final String key;

    private final Map<Long, Booking> bookings = new HashMap<>();
    private final List<Object> collections = new ArrayList<>();
    private Booking newest;
    private long lastId;

    public StoredBookings(String key) {
        this.key = key;
    }

    @Override
    @Checkpointed(readOnly = true)
    public Booking create(Kind kind) {
        return switch (kind) {
            case WOVEN -> new WovenBooking();
            case CACHING -> new CachingBooking();
            case OPEN -> new OpenBooking();
            case UNWOVEN -> new PlainBooking();
        };
    }

    @Override
    @Checkpointed(readOnly = true)
    public Booking find(long id) {
        return bookings.get(id);
    }

    @Override
    @Checkpointed(readOnly = true)
    public List<Booking> findAll() {
        return List.copyOf(bookings.values());
    }

    @Override
    @Checkpointed(readOnly = true)
    public Booking copyOf(long id) {
        return bookings.get(id).copy();
    }

    @Override
    public Booking newest() {
        return newest;
    }

    @Override
    @Checkpointed(readOnly = true)
    public int credit(long id) {
        return bookings.get(id).credit();
    }

    @Override
    @Journaled
    public void saveAll(List<Booking> all, Runnable then) {
        for (Booking each : all) {
            if (each.id() == null) {
                each.setId(++lastId);
                newest = each;
            }
            Booking former = bookings.put(each.id(), each);
            if (former != null && former.version() != each.version()) {
                throw new ConcurrentModificationException();
            }
            each.setVersion(each.version() + 1);
        }
        then.run();
    }

    @Override
    @Journaled
    public void put(Booking booking) {
        bookings.put(booking.id(), booking);
    }

    @Override
    @Journaled
    public void pay(Booking booking, int amount, Runnable then) {
        booking.add(amount);
        then.run();
    }

    @Override
    @Journaled
    public Booking remove(long id) {
        return bookings.remove(id);
    }

    @Override
    @Atomic
    public void atomically(Runnable task) {
        task.run();
    }

    @Override
    @Checkpointed(readOnly = true)
    public Runnable unlocked(Runnable task) {
        return () -> run(task);
    }

    @Override
    @Checkpointed(readOnly = true)
    public Runnable assignment(long id, int credit) {
        return () -> ((WovenBooking) find(id)).credit = credit;
    }

    @Override
    @Journaled
    public List<Object> collections() {
        if (collections.isEmpty()) {
            List<Integer> some = List.of(1, 2, 3);
            Map<Integer, Integer> pairs = Map.of(1, 1, 2, 2);
            collections.add(new ArrayList<>(some));
            collections.add(new LinkedList<>(some));
            collections.add(new ArrayDeque<>(some));
            collections.add(new PriorityQueue<>(some));
            collections.add(new HashSet<>(some));
            collections.add(new LinkedHashSet<>(some));
            collections.add(new TreeSet<>(some));
            collections.add(new ConcurrentLinkedQueue<>(some));
            collections.add(new CopyOnWriteArrayList<>(some));
            collections.add(new CopyOnWriteArraySet<>(some));
            collections.add(new HashMap<>(pairs));
            collections.add(new LinkedHashMap<>(pairs));
            collections.add(new TreeMap<>(pairs));
            collections.add(new ConcurrentHashMap<>(pairs));
        }
        return collections;
    }

    @Override
    @Checkpointed(readOnly = true)
    public Runnable checkpointed(Runnable task) {
        return () -> new Service().run(task);
    }

    @Override
    @Checkpointed(readOnly = true)
    public Runnable addition(Booking booking, int amount) {
        return () -> booking.add(amount);
    }

    static final class Service {
        private int calls;

        @Checkpointed
        int run(Runnable task) {
            task.run();
            return ++calls;
        }
    }

    @Atomic
    static void run(Runnable task) {
        task.run();
    }

    static class WovenBooking implements Booking {
        private Long id;
        private int version;
        private int credit = 100;
        private List<String> notes;

        @Override
        public Long id() {
            return id;
        }

        @Override
        public void setId(Long id) {
            this.id = id;
        }

        @Override
        public int version() {
            return version;
        }

        @Override
        public void setVersion(int version) {
            this.version = version;
        }

        @Override
        public int credit() {
            return credit;
        }

        @Override
        public void add(int amount) {
            credit += amount;
        }

        @Override
        public List<String> notes() {
            if (notes == null) {
                notes = new ArrayList<>();
            }
            return notes;
        }

        @Override
        public boolean hasNotes() {
            return notes != null;
        }

        @Override
        public Booking copy() {
            WovenBooking copy = new WovenBooking();
            copy.id = id();
            copy.version = version;
            copy.credit = credit;
            copy.notes = notes == null ? null : new ArrayList<>(notes);
            return copy;
        }
    }

    public static final class OpenBooking extends WovenBooking {
        public Long number;

        @Override
        public Long id() {
            return number;
        }

        @Override
        public void setId(Long id) {
            number = id;
        }
    }

    static final class CachingBooking extends WovenBooking {
        private transient String text;

        @Override
        public String toString() {
            if (text == null) {
                text = "booking " + id();
            }
            return text;
        }
    }
}
