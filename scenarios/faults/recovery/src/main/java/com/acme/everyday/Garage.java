package com.acme.everyday;

import dev.reknit.Atomic;
import dev.reknit.Checkpointed;
import dev.reknit.Journaled;
import java.util.ArrayList;
import java.util.List;

/**
 * Has cars with public fields, whose writes cannot be tracked. Its methods change the state first, and validate
 * afterwards.
 */
@Checkpointed
public class Garage {
    private static final int MAX_MILES = 10;

    /** A car. */
    public static class Car {
        public int miles;
        public final List<Integer> trips = new ArrayList<>();
        public final StringBuilder notes = new StringBuilder();
    }

    /** A requested trip. */
    record Trip(Car car, int miles) {}

    private final List<Car> cars = new ArrayList<>();

    private int lent;

    /** The same cars, in a field that is not saved. */
    private transient List<Car> index = List.of();

    Garage() {}

    @Journaled
    void buy(int count) {
        for (int i = 0; i < count; i++) {
            cars.add(new Car());
        }
    }

    @Journaled
    void take(Car car) {
        cars.add(car);
    }

    @Journaled
    void drive(Car car, int miles) {
        go(car, miles);
    }

    @Journaled
    void driveAll(List<Trip> trips) {
        trips.forEach(each -> go(each.car(), each.miles()));
    }

    @Journaled
    void note(StringBuilder notes, String word) {
        if (notes.append(word).length() > MAX_MILES) {
            throw new Refused("there is no room for " + word);
        }
    }

    @Atomic
    void together(Runnable work) {
        work.run();
    }

    /** Adds a new car and drives the given car, without journaling. */
    void tow(Car car, int miles) {
        cars.add(new Car());
        go(car, miles);
    }

    /** Drives a car that is looked up in the transient index, without journaling. */
    void lend(int number, int miles) {
        if (index.size() != cars.size()) {
            index = List.copyOf(cars);
        }
        lent++;
        go(index.get(number % index.size()), miles);
    }

    static void go(Car car, int miles) {
        car.miles += miles;
        car.trips.add(miles);
        if (car.miles > MAX_MILES) {
            throw new Refused("it does not get so far");
        }
    }

    boolean isEmpty() {
        return cars.isEmpty();
    }

    Car car(int number) {
        return cars.get(number % cars.size());
    }
}
