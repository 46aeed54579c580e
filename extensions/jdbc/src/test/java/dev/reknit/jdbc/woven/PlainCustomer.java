package dev.reknit.jdbc.woven;

import dev.reknit.Atomic;
import dev.reknit.Checkpointed;
import dev.reknit.Journaled;
import dev.reknit.Key;
import dev.reknit.jdbc.Customer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Hands out its parts. It has no cache, so it can catch up in place. */
@Checkpointed
public class PlainCustomer implements Customer {
    @Key
    private final String key;

    private final Place home = new Place("York");
    private Office office = new Office(new Place("Leeds"));
    private List<Place> branches = new ArrayList<>();
    private List<String> visited = List.of();
    private int movesSoFar;

    static final class Place implements Address {
        String city;

        Place(String city) {
            this.city = city;
        }

        @Override
        public String city() {
            return city;
        }
    }

    record Office(Place get) implements Supplier<Address> {}

    public PlainCustomer(String key) {
        this.key = key;
    }

    @Override
    public Address home() {
        return home;
    }

    @Override
    public Supplier<Address> office() {
        return office;
    }

    @Override
    public List<? extends Address> branches() {
        return branches;
    }

    @Override
    public List<? extends Address> viewOfBranches() {
        return Collections.unmodifiableList(branches);
    }

    @Override
    public List<? extends Address> copyOfBranches() {
        return new ArrayList<>(branches);
    }

    @Override
    public List<String> visited() {
        return visited;
    }

    @Override
    public Customer self() {
        return this;
    }

    @Override
    @Journaled
    public void move(Address which, String city) {
        ((Place) which).city = city;
        visited = Stream.concat(visited.stream(), Stream.of(city)).toList();
        movesSoFar++;
    }

    @Override
    @Journaled
    public void open(String city) {
        branches.add(new Place(city));
    }

    @Override
    @Atomic(lockTimeout = 60)
    public void atomically(Runnable body) {
        body.run();
    }

    @Override
    @Checkpointed(readOnly = true)
    public void reading(Runnable body) {
        body.run();
    }
}
