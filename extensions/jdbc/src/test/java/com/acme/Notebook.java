package com.acme;

import dev.reknit.Ephemeral;
import java.math.BigDecimal;
import java.net.URI;
import java.time.Instant;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Date;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.springframework.util.LinkedMultiValueMap;
import org.springframework.util.MultiValueMap;

/** A durable object whose elements come from an unwoven module. No class in the packages of Reknit counts as such. */
public interface Notebook {
    enum Holder {
        LIST,
        HASH_SET,
        SORTED_SET,
        CONCURRENT_KEYS,
        PRIORITY_QUEUE,
        IMMUTABLE_SET
    }

    /** Its hash code and order depend on its edits. */
    class Note implements Comparable<Note> {
        public final int id;
        public final Object attachment;
        public int edits;

        public Note(int id, Object attachment) {
            this.id = id;
            this.attachment = attachment;
        }

        public void edit() {
            edits++;
            if (attachment instanceof Editable editable) {
                editable.edit();
            }
        }

        private int rank() {
            return 1_000 * edits + id;
        }

        @Override
        public int compareTo(Note other) {
            return Integer.compare(rank(), other.rank());
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof Note note && rank() == note.rank();
        }

        @Override
        public int hashCode() {
            return rank();
        }

        @Override
        public String toString() {
            return id + ":" + edits + (attachment == null ? "" : " " + attachment);
        }
    }

    interface Editable {
        void edit();
    }

    /** Has mutable and immutable values of the JDK. */
    final class Details implements Editable {
        private final UUID author = new UUID(1, 2);
        private final URI link = URI.create("urn:note");
        private final Date changed = new Date(0);
        private final AtomicLong views = new AtomicLong();
        private final int[] ratings = {0};
        private final StringBuilder text = new StringBuilder();
        private BigDecimal price = BigDecimal.ZERO;
        private LocalDate due = LocalDate.EPOCH;
        private Optional<Instant> seen = Optional.empty();

        @Override
        public void edit() {
            changed.setTime(changed.getTime() + 1);
            views.incrementAndGet();
            ratings[0]++;
            text.append('x');
            price = price.add(BigDecimal.TEN);
            due = due.plusDays(1);
            seen = Optional.of(changed.toInstant());
        }

        @Override
        public String toString() {
            return List.of(author, link, changed.getTime(), views, ratings[0], text, price, due, seen)
                    .toString();
        }
    }

    /** Has only final fields, but is mutable. */
    final class History implements Editable {
        private final List<Integer> versions;

        public History() {
            this(new ArrayList<>());
        }

        public History(List<Integer> versions) {
            this.versions = versions;
        }

        @Override
        public void edit() {
            versions.add(versions.size());
        }

        @Override
        public String toString() {
            return versions.toString();
        }
    }

    /** An immutable value. */
    final class Price {
        private final BigDecimal amount;

        public Price(long amount) {
            this.amount = BigDecimal.valueOf(amount);
        }

        @Override
        public String toString() {
            return amount.toString();
        }
    }

    /** Has a library's collection, which each reload creates again. */
    final class Tags implements Editable {
        private final MultiValueMap<String, String> values = new LinkedMultiValueMap<>();

        @Override
        public void edit() {
            values.add("colour", "red");
        }

        @Override
        public String toString() {
            return values.toString();
        }
    }

    /** Has data that is not saved. */
    final class Renderer {
        public String font = "serif";

        @Ephemeral
        public String glyphs;
    }

    void add(Holder holder, Note note);

    /** Adds a note with a {@link History} whose list was created by woven code. */
    void addWithHistory(int id);

    Collection<Note> notes(Holder holder);

    Note first();

    /** Edits a note, which is outside of its holder meanwhile, unless that is the list. */
    void edit(Holder holder, Note note);

    /** Edits only the attachment of a note. */
    void editAttachment(Note note);

    /** Passes the first note of the list to a journaled call. */
    void changeFirst(Consumer<Note> change);
}
