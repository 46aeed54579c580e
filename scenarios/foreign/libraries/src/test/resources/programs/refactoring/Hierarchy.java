package com.acme;

import dev.reknit.Checkpointed;
import dev.reknit.FormerNames;
import dev.reknit.Journaled;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

class Hierarchy {
    static void run() {
        Steps.print("moved", () -> new Catalog().add());
        Steps.print("shadowed", () -> new Garage().add());
        Steps.print("comparator", () -> new Agenda().add());
    }
}

/** Extracts a superclass of the durable class and of a part, and moves a field down. */
@Checkpointed
class Catalog // 1
class Catalog extends Listing // 2 3
{
    final List<Book> books = new ArrayList<>(); // 1
    int additions; // 1
    Set<String> titles = new TreeSet<>(Comparator.comparing(String::length)); // 1

    @Journaled
    String add() {
        Book book = new Book("b".repeat(4 - Steps.release));
        book.price = 10 * Steps.release;
        book.stock = Steps.release; // 1
        book.available = Steps.release; // 2 3
        book.pages = 100 * Steps.release;
        book.tags.addAll(List.of("long", "tag"));
        books.add(book);
        titles.add(book.title);
        return ++additions + " " + books + " " + titles;
    }
}

class Listing {
    final List<Book> books = new ArrayList<>();
    int additions;
    Set<String> titles = new TreeSet<>(Comparator.comparing(String::length));
}

class Printed {
    int pages; // 1
}

class Item extends Printed {
    final String title;
    long price;
    final Set<String> tags = new TreeSet<>(Comparator.comparing(String::length));

    @FormerNames("stock")
    int available;

    Item(String title) {
        this.title = title;
    }
}

class Book extends Printed // 1
class Book extends Item // 2 3
{
    int price; // 1
    int stock; // 1
    final String title; // 1
    final Set<String> tags = new TreeSet<>(Comparator.comparing(String::length)); // 1
    int pages; // 2 3

    Book(String title) {
        this.title = title; // 1
        super(title); // 2 3
    }

    @Override
    public String toString() {
        return title + " " + price + " " + stock + " " + pages + " " + tags; // 1
        return title + " " + price + " " + available + " " + pages + " " + tags; // 2 3
    }
}

/** Two fields of the same name move, so the names alone cannot match them. */
@Checkpointed
class Garage {
    private final List<Van> vans = new ArrayList<>();

    @Journaled
    String add() {
        Van van = new Van();
        van.number(Steps.release);
        vans.add(van);
        return vans.toString();
    }
}

class Asset {
    @FormerNames("com.acme.Vehicle.id") // 3
    int id; // 2 3
}

class Vehicle extends Asset {
    int id; // 1
}

class Car extends Vehicle {
    int id; // 2 3
    int seats; // 2 3
}

class Van extends Car {
    int id; // 1

    void number(int number) {
        ((Vehicle) this).id = number;
        id = -number;
    }

    @Override
    public String toString() {
        return ((Vehicle) this).id + "/" + id;
    }
}

/** Inlines a superclass that sets a comparator. */
@Checkpointed
class Agenda {
    private final List<Day> days = new ArrayList<>();

    @Journaled
    String add() {
        days.add(new Day());
        days.forEach(each -> each.hours.add(Steps.release));
        return days.stream().map(each -> each.hours).toList().toString();
    }
}

class Period { // 1
    final Set<Integer> hours = new TreeSet<>((a, b) -> b - a); // 1
} // 1

class Day extends Period // 1
class Day // 2 3
{
    @FormerNames("com.acme.Period.hours") // 3
    final Set<Integer> hours = new TreeSet<>((a, b) -> b - a); // 2 3
}
