package com.acme.everyday;

import dev.reknit.Atomic;
import dev.reknit.Checkpointed;
import dev.reknit.Journaled;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Has subclasses of collections, declared constants, and tables with entities as keys. Its methods change the state
 * first, and validate afterwards.
 */
@Checkpointed
public class Library {
    private static final int MAX_LOANS = 3;

    /** The period of a loan. */
    record Period(int days) {}

    /** Has no {@code equals}. */
    static final class Branch {
        final String name;

        Branch(String name) {
            this.name = name;
        }
    }

    /** The constants that {@code reknit.properties} declares. */
    static final class Rules {
        static final Branch MAIN = new Branch("main");
        static final Branch MOBILE = new Branch("mobile");
        static final Period WEEK = new Period(7);

        private Rules() {}
    }

    /** An entity whose hash code and order depend on a field that changes. */
    static final class Book {
        private int number;
        private Branch branch = Rules.MAIN;
        private final Notes notes = new Notes();

        Book(int number) {
            this.number = number;
        }

        int number() {
            return number;
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Book that && number == that.number;
        }

        @Override
        public int hashCode() {
            return number;
        }
    }

    /** Has a field that its override counts in. */
    @SuppressWarnings("serial")
    static final class Notes extends ArrayList<String> {
        private int added;

        @Override
        public boolean add(String note) {
            added++;
            return super.add(note);
        }
    }

    /** Has entities as elements. */
    @SuppressWarnings("serial")
    static final class Loans extends LinkedHashSet<Book> {}

    /** Has further subclasses as values. */
    @SuppressWarnings("serial")
    static final class Readers extends HashMap<String, Loans> {}

    private final List<Book> books = new ArrayList<>();
    private final Map<Book, Integer> copies = new HashMap<>();
    private final Set<Book> reserved = new HashSet<>();
    private final TreeMap<Book, Period> due = new TreeMap<>(Comparator.comparingInt(Book::number));
    private final Map<Period, Integer> byPeriod = new HashMap<>();
    private Readers readers = new Readers();
    private int lastNumber;

    /** Records the comparisons by identity, so that a copy of a constant changes the state. */
    private int atMain;

    private int weekly;

    Library() {}

    @Journaled
    void buy(int count) {
        for (int i = 0; i < count; i++) {
            Book book = new Book(++lastNumber);
            books.add(book);
            copies.put(book, 1);
        }
    }

    @Journaled
    void lend(int index, String reader, boolean isUsual) {
        Book book = book(index);
        Period period = isUsual ? Rules.WEEK : new Period(7);
        copies.merge(new Book(book.number), 1, Integer::sum);
        due.put(book, period);
        byPeriod.merge(period, 1, Integer::sum);
        reserved.remove(book);
        book.notes.add(reader);
        Loans loans = readers.computeIfAbsent(reader, any -> new Loans());
        loans.add(book);
        if (loans.size() > MAX_LOANS) {
            throw new Refused(reader + " has too many books");
        }
    }

    @Journaled
    void reserve(int index) {
        Book book = book(index);
        reserved.add(book);
        book.branch = book.branch == Rules.MAIN ? Rules.MOBILE : Rules.MAIN;
    }

    @Journaled
    void takeBack(int index) {
        Book book = book(index);
        due.remove(book);
        byPeriod.remove(new Period(7));
        readers.values().forEach(each -> each.remove(book));
    }

    @Journaled
    void renumber(int index, boolean isRefused) {
        Book book = book(index);
        Integer count = copies.remove(book);
        takeBack(index);
        reserved.remove(book);
        book.number = ++lastNumber;
        copies.put(book, count == null ? 0 : count);
        if (isRefused) {
            throw new Refused("the number is taken");
        }
    }

    @Journaled
    void discard(int index) {
        takeBack(index);
        copies.remove(book(index));
        reserved.remove(book(index));
        books.remove(index % books.size());
    }

    @Journaled
    @SuppressWarnings("ReferenceEquality") // The identity of the constant is under test.
    void audit() {
        atMain = (int) books.stream().filter(each -> each.branch == Rules.MAIN).count();
        weekly = (int) due.values().stream().filter(each -> each == Rules.WEEK).count()
                + 100
                        * (int) byPeriod.keySet().stream()
                                .filter(each -> each == Rules.WEEK)
                                .count();
    }

    @Journaled
    void newSeason() {
        readers = new Readers();
        reserved.clear();
    }

    @Atomic
    void together(Runnable work) {
        work.run();
    }

    /** Changes a subclass and a table without journaling. */
    void annotate(int index, String note) {
        book(index).notes.add(note);
        copies.put(book(index), note.length());
    }

    boolean isEmpty() {
        return books.isEmpty();
    }

    Book book(int index) {
        return books.get(index % books.size());
    }
}
